/// The log and the output files of long-running commands: asynchronous, bounded and reopenable.
@NullMarked
package org.vexor.node.log;

import org.jspecify.annotations.NullMarked;
