/// The root of the `vexor` command: the command tree, help, completion, version, `vexor config` and
/// error reporting. Start with [VexorCommand]. The other commands are in subpackages, and the
/// subpackage `common` holds the code that several commands share.
///
/// Results go to standard output and messages to standard error. Unless a command's help says
/// otherwise, the exit status is 0 for success, 1 for a failure, and 2 for a usage or configuration
/// error. [UsageErrors] and [ExecutionErrors] report each error in one line.
///
/// Commands and option groups are not thread-safe: picocli populates and calls them on one thread.
@NullMarked
package org.vexor.node.cli;

import org.jspecify.annotations.NullMarked;
