/// The log and the output files of long-running commands. Lines are written asynchronously through
/// a bounded queue ([LineOutput]), and files can be reopened for log rotation.
@NullMarked
package org.vexor.node.log;

import org.jspecify.annotations.NullMarked;
