/// `vexor tpu`: a TPU load generator ([TpuSendCommand]) and a server that counts and discards
/// transactions ([TpuServeCommand]). Start with [PacedLoad], which runs on the main thread; the
/// connections run on event loops.
///
/// The printed counters reconcile: submitted = accepted + refused, and attempts = acknowledged +
/// lost.
@NullMarked
package org.vexor.node.cli.tpu;

import org.jspecify.annotations.NullMarked;
