/// The option groups that several commands share, such as [BackendOptions], [LogOptions] and
/// [MetricsOption]. Start with [UserException], which reports invalid input, and [Validated],
/// through which `vexor config check` finds it.
///
/// Option groups are not thread-safe. [ProxyStart] starts the MASQUE client on a background thread.
@NullMarked
package org.vexor.node.cli.common;

import org.jspecify.annotations.NullMarked;
