/// `vexor send` ([SendCommand]) and `vexor transfer` ([TransferCommand]), which send transactions
/// to the leaders and report the outcomes. Start with [LandingOptions], which sets up sending for
/// both commands and for `vexor vote send`.
///
/// The commands submit transactions and wait on the main thread. The network I/O runs on background
/// threads.
@NullMarked
package org.vexor.node.cli.send;

import org.jspecify.annotations.NullMarked;
