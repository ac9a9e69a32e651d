/// `vexor tpu`: a TPU load generator ([TpuSendCommand]) and a server that counts and discards
/// transactions ([TpuServeCommand]). Start with [PacedLoad], which runs on the main thread; the
/// connections run on event loops.
///
/// The counters that the load generator prints add up: every submitted transaction is accepted or
/// refused, and every attempt to send one to a server is acknowledged or lost.
@NullMarked
package org.vexor.node.cli.tpu;

import org.jspecify.annotations.NullMarked;
