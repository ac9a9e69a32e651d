/// `vexor send` ([SendCommand]) and `vexor transfer` ([TransferCommand]): send transactions to the
/// leaders and report the outcomes. Start with [LandingOptions], which sets up sending for both and
/// for `vexor vote send`.
///
/// The commands submit and wait on the main thread; the sender has its own threads.
@NullMarked
package org.vexor.node.cli.send;

import org.jspecify.annotations.NullMarked;
