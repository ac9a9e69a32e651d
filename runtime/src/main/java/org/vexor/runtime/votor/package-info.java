/// Statistics of the votes that a node receives. Internal to the node.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.votor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
