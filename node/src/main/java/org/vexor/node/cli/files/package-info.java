/// Reads the files that options name. The entry point is [InputFile].
@NullMarked
package org.vexor.node.cli.files;

import org.jspecify.annotations.NullMarked;
