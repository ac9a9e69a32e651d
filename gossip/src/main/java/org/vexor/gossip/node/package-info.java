/// A gossip node on one port, driven by the caller. Start with [org.vexor.gossip.node.GossipNode].
///
/// ```
/// PacketPort ─▶ InboundHandler ─▶ verifier ─▶ MessageHandler ─▶ Outbox ─▶ PacketPort
/// timers ─▶ Rounds (push 100 ms, pull 500 ms, refresh 7.5 s) ─▶ Outbox
/// ```
///
/// Everything except the verifier runs on the thread that calls
/// [org.vexor.gossip.node.GossipNode#doWork]. An unverified address is sent only pings and pongs,
/// or pull requests if it is an entrypoint. Every received packet is counted by outcome. See
/// docs/wire-formats.md §11 for the protocol rules.
///
/// Every `nowMs` is monotonic time. The wall clock, `unixMs`, is used only for timestamps.
@NullMarked
package org.vexor.gossip.node;

import org.jspecify.annotations.NullMarked;
