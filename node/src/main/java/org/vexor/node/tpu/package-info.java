/// The load generator of `vexor tpu send`, and the reports of that command and of `vexor tpu
/// serve`. Start with [PacedLoad], which runs on the command's thread. The printed counters
/// reconcile: submitted = accepted + refused, and attempts = acknowledged + lost.
@NullMarked
package org.vexor.node.tpu;

import org.jspecify.annotations.NullMarked;
