/// Reads the text files that operators write, and explains file errors.
@NullMarked
package org.vexor.runtime.io;

import org.jspecify.annotations.NullMarked;
