/// Sends captured datagrams again, with seeded loss and reordering ([ReplayPlan]) at a constant
/// rate ([PacedSender]). Every datagram is sent, lost by injection or counted as a send drop.
@NullMarked
package org.vexor.node.replay;

import org.jspecify.annotations.NullMarked;
