package org.vexor.gossip.node;

import java.util.Map;
import java.util.function.Supplier;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.packet.Endpoint;

/// Signs this node's contact info so that it replaces the copy that peers hold, even after a step
/// of the wall clock. Peers keep the one with the greater outset, then the greater wallclock
/// (`ContactInfo::overrides` in Agave), so the outset is raised when the wallclock would lose.
///
/// Each raise also updates the table, which treats a greater outset than its own as a duplicate
/// instance. Not thread-safe.
final class OwnContact {
  private final GossipSigner signer;
  private final GossipOptions options;
  private final CrdsTable table;
  private final GossipClock clock;
  private final GossipCounters counters;
  private final Supplier<Map<SocketKey, Endpoint>> sockets;
  private long outsetUs;
  private long lastSignedMs;

  OwnContact(NodeState shared, Supplier<Map<SocketKey, Endpoint>> sockets) {
    this.signer = shared.signer();
    this.options = shared.options();
    this.table = shared.table();
    this.clock = shared.clock();
    this.counters = shared.counters();
    this.sockets = sockets;
    outsetUs = options.outsetUs();
  }

  /// Signs a contact info with the current wallclock.
  CrdsValue sign() {
    long unixMs = clock.unixMs();
    boolean hasSteppedBack = unixMs < lastSignedMs;
    lastSignedMs = unixMs;
    if (hasSteppedBack) {
      outsetUs++;
    }
    CrdsValue value =
        CrdsValue.sign(
            ContactInfo.of(
                signer.publicKey(),
                unixMs,
                outsetUs,
                options.shredVersion(),
                options.version(),
                sockets.get()),
            signer);
    if (hasSteppedBack) {
      table.insertOwn(value, clock.uptimeMs());
    }
    return value;
  }

  /// Signs a contact info and stores it in the table, which queues it for push.
  void refresh() {
    table.insertOwn(sign(), clock.uptimeMs());
  }

  /// Supersedes a contact info of this identity that was signed before this node started, yet has a
  /// greater outset: one of the two processes started with a wrong clock.
  ///
  /// The raised outset makes the other process exit if it is still running. Another client is
  /// therefore never superseded, since it may be a validator. Nor is anything superseded once this
  /// node has reported a duplicate instance, since both processes would then exit.
  ///
  /// @param other must come from a pull response, since peers respond only while this node's wall
  ///   clock agrees with theirs
  void supersedeIfOlder(ContactInfo other) {
    if (Long.compareUnsigned(other.outsetUs(), outsetUs) > 0
        && other.wallclockMs() < clock.startMs()
        && other.version().client() == options.version().client()
        && counters.get(GossipCount.DUPLICATE_INSTANCES) == 0) {
      outsetUs = other.outsetUs() + 1;
      refresh();
    }
  }
}
