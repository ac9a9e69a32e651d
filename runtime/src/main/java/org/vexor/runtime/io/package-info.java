/// Reads the text files that operators write, and explains file errors. Internal to the node.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.io;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
