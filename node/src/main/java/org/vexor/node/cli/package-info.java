/// The commands of `vexor`, one class each, with their option groups and error handling.
///
/// Results go to standard output and messages to standard error. The exit status is 0 for success,
/// 1 for a failure, and 2 for a usage or configuration error, which [UsageErrors] or
/// [ExecutionErrors] reports in one line. Entry point: [VexorCommand].
@NullMarked
package org.vexor.node.cli;

import org.jspecify.annotations.NullMarked;
