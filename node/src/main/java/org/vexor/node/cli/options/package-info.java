/// The option groups that several commands share, such as [BackendOptions], [LogOptions] and
/// [MetricsOption]. They report invalid input by throwing `ConfigException` or `ConfigException`.
/// Those that `vexor config check` validates directly implement [Validated].
///
/// Option groups are not thread-safe. [MasqueClientStarter] starts the MASQUE client on a
/// background thread.
@NullMarked
package org.vexor.node.cli.options;

import org.jspecify.annotations.NullMarked;
