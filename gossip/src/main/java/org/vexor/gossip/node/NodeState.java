package org.vexor.gossip.node;

import org.vexor.gossip.ping.PingCache;
import org.vexor.gossip.push.ActiveSet;
import org.vexor.gossip.push.ReceivedCache;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.gossip.table.CrdsTable;

/// The state shared by [MessageHandler], which handles incoming messages, and [Rounds], which does
/// the periodic work.
record NodeState(
    GossipSigner signer,
    GossipOptions options,
    CrdsTable table,
    PeerVerifier peerVerifier,
    PingCache pings,
    ActiveSet activeSet,
    ReceivedCache receivedCache,
    MessageOutput outbox,
    GossipCounters counters,
    GossipClock clock) {}
