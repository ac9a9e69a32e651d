/// Batched signature verification, usually on its own thread. The node submits messages to a
/// [org.vexor.gossip.verify.VerifyQueue], and a [org.vexor.gossip.verify.VerifierAgent] returns the
/// results through it.
///
/// The queues are bounded, never block, and have one producer and one consumer each. Staked senders
/// are served first, and recently verified values are not verified again.
@NullMarked
package org.vexor.gossip.verify;

import org.jspecify.annotations.NullMarked;
