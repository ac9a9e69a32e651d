package org.vexor.gossip.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.MessageWriter;
import org.vexor.gossip.message.Ping;
import org.vexor.gossip.message.Pong;
import org.vexor.gossip.message.PruneData;
import org.vexor.gossip.ping.Peer;
import org.vexor.gossip.ping.PingCache;
import org.vexor.gossip.pull.PullServer;
import org.vexor.gossip.push.ActiveSet;
import org.vexor.gossip.push.ReceivedCache;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.gossip.table.ValueOrigin;
import org.vexor.gossip.verify.Verified;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// Handles incoming gossip messages after signature verification. As in Agave, the "caller" of a
/// pull request is the requesting node, and the "origin" of a value is the node that signed it.
final class MessageHandler {
  /// The maximum age of a prune message, as in Firedancer. Agave allows only 500 ms, which ordinary
  /// clock skew can exceed.
  private static final long PRUNE_WINDOW_MS = 1000;

  private final GossipSigner signer;
  private final int shredVersion;
  private final CrdsTable table;
  private final PeerVerifier peerVerifier;
  private final PingCache pings;
  private final ActiveSet activeSet;
  private final ReceivedCache receivedCache;
  private final PullServer pullServer;
  private final PullBudget pullBudget;
  private final UnverifiedContacts unverified;
  private final MessageOutput outbox;
  private final GossipCounters counters;
  private final GossipClock clock;
  private final OwnContact ownContact;
  private final BiConsumer<CrdsValue, InsertOutcome> rejectionListener;

  /// The origins for which a pushed value was stored since prune messages were last sent.
  private final Set<Pubkey> pushedOrigins = new LinkedHashSet<>();

  /// Creates a handler that works on the node's shared state.
  ///
  /// @param pullBudget limits the bytes sent in pull responses
  /// @param rejectionListener notified of values that the table did not store
  MessageHandler(
      NodeState shared,
      OwnContact ownContact,
      PullServer pullServer,
      PullBudget pullBudget,
      UnverifiedContacts unverified,
      BiConsumer<CrdsValue, InsertOutcome> rejectionListener) {
    this.signer = shared.signer();
    this.shredVersion = shared.options().shredVersion();
    this.table = shared.table();
    this.peerVerifier = shared.peerVerifier();
    this.pings = shared.pings();
    this.activeSet = shared.activeSet();
    this.receivedCache = shared.receivedCache();
    this.pullServer = pullServer;
    this.pullBudget = pullBudget;
    this.unverified = unverified;
    this.outbox = shared.outbox();
    this.counters = shared.counters();
    this.clock = shared.clock();
    this.ownContact = ownContact;
    this.rejectionListener = rejectionListener;
  }

  void onVerified(Verified verified, long nowMs) {
    Endpoint source = verified.checked().source();
    if (!verified.isSigned()) {
      return;
    }
    switch (verified.checked().message()) {
      case GossipMessage.PullRequest request -> onPullRequest(request, source, nowMs);
      case GossipMessage.PullResponse response -> {
        var sender = new Peer(response.from(), source);
        verified
            .validValues()
            .forEach(value -> onRelayed(value, ValueOrigin.PULL_RESPONSE, sender, nowMs));
        table.touch(response.from(), nowMs);
      }
      case GossipMessage.Push push ->
          onPush(new Peer(push.from(), source), verified.validValues(), nowMs);
      case GossipMessage.Prune prune -> onPrune(prune.data());
      case Ping ping -> outbox.pong(ping, source);
      case Pong pong -> onPong(pong, source, nowMs);
    }
  }

  private void onPullRequest(GossipMessage.PullRequest request, Endpoint source, long nowMs) {
    boolean isServed =
        request.caller().data() instanceof ContactInfo info
            && info.shredVersion() == shredVersion
            && Math.abs(clock.unixMs() - info.wallclockMs()) <= PullServer.CALLER_WINDOW_MS
            && request.filter().isServed();
    if (!isServed) {
      counters.count(GossipCount.CALLERS_REFUSED);
      return;
    }
    Pubkey caller = request.from();
    if (!peerVerifier.isVerified(new Peer(caller, source), nowMs)) {
      counters.count(GossipCount.CALLERS_UNVERIFIED);
      return;
    }
    if (request.caller().data() instanceof ContactInfo info && shouldStore(info)) {
      insert(request.caller(), ValueOrigin.PULL_REQUEST, nowMs);
    }
    table.touch(caller, nowMs);
    int budgetBytes = pullBudget.available(caller, nowMs);
    if (budgetBytes < MessageWriter.VALUES_BYTES) {
      counters.count(GossipCount.PULL_BUDGET_EMPTY);
      return;
    }
    List<CrdsValue> missing =
        pullServer.missing(request.filter(), request.caller().data().wallclockMs(), budgetBytes);
    pullBudget.spend(caller, missing.stream().mapToInt(CrdsValue::length).sum(), nowMs);
    outbox.pullResponse(missing, source);
  }

  private void onPush(Peer sender, List<CrdsValue> values, long nowMs) {
    Pubkey from = sender.identity();
    for (CrdsValue value : values) {
      InsertOutcome outcome = onRelayed(value, ValueOrigin.PUSH, sender, nowMs);
      Pubkey origin = value.data().owner();
      switch (outcome) {
        case INSERTED, REPLACED -> receivedCache.record(origin, from, 0);
        case DUPLICATE ->
            table
                .entry(value.label())
                .ifPresent(entry -> receivedCache.record(origin, from, entry.countDuplicate()));
        case OUTDATED -> receivedCache.record(origin, from, ReceivedCache.NOT_TIMELY);
        default -> {}
      }
      if (outcome.isStored()) {
        pushedOrigins.add(origin);
      }
    }
    table.touch(from, nowMs);
  }

  /// Inserts a value that `sender` relayed. A node relays only the contact infos whose owners have
  /// answered its ping, so one from a verified peer is tracked even if its owner does not answer
  /// us.
  private InsertOutcome onRelayed(CrdsValue value, ValueOrigin route, Peer sender, long nowMs) {
    InsertOutcome outcome = insert(value, route, nowMs);
    if (outcome == InsertOutcome.UNREACHABLE
        && value.data() instanceof ContactInfo info
        && info.socket(SocketKey.GOSSIP).isPresent()
        && pings.isVerified(sender, nowMs)) {
      unverified.onRelayed(info, nowMs, clock.unixMs());
    }
    return outcome;
  }

  /// Inserts a value, unless it is a contact info whose gossip address is not verified yet.
  private InsertOutcome insert(CrdsValue value, ValueOrigin route, long nowMs) {
    boolean isForeign = !value.data().owner().equals(signer.publicKey());
    if (isForeign
        && value.data() instanceof ContactInfo info
        && info.shredVersion() == shredVersion
        && !info.hasIpv6()
        && !peerVerifier.isReachable(value, info, nowMs)) {
      counters.count(GossipCount.CONTACTS_UNVERIFIED);
      return InsertOutcome.UNREACHABLE;
    }
    if (!isForeign
        && route == ValueOrigin.PULL_RESPONSE
        && value.data() instanceof ContactInfo info) {
      ownContact.supersedeIfOlder(info);
    }
    InsertOutcome outcome = table.insert(value, route, nowMs, clock.unixMs());
    counters.outcome(outcome);
    if (outcome.isStored()) {
      clock.onPeerTimestamp(value.data().wallclockMs());
    } else {
      rejectionListener.accept(value, outcome);
    }
    return outcome;
  }

  private void onPrune(PruneData prune) {
    if (!prune.destination().equals(signer.publicKey())
        || prune.wallclockMs() < clock.unixMs() - PRUNE_WINDOW_MS) {
      counters.count(GossipCount.PRUNES_REFUSED);
      return;
    }
    activeSet.prune(prune.owner(), prune.origins(), table.stakes());
  }

  private void onPong(Pong pong, Endpoint source, long nowMs) {
    var peer = new Peer(pong.from(), source);
    if (!pings.onPong(peer, pong.hash(), nowMs)) {
      counters.count(GossipCount.PONGS_UNEXPECTED);
      return;
    }
    peerVerifier
        .takePending(peer)
        .ifPresent(value -> insert(value, ValueOrigin.PULL_RESPONSE, nowMs));
  }

  /// Sends prune messages to the peers that redundantly push values of the origins in
  /// [#pushedOrigins]. Called after each batch of messages.
  void prune(long nowMs) {
    Map<Pubkey, List<Pubkey>> byPeer = new LinkedHashMap<>();
    for (Pubkey origin : pushedOrigins) {
      for (Pubkey peer : receivedCache.peersToPrune(origin, table.stakes())) {
        byPeer.computeIfAbsent(peer, key -> new ArrayList<>()).add(origin);
      }
    }
    pushedOrigins.clear();
    byPeer.forEach(
        (peer, origins) ->
            peerVerifier.address(peer, nowMs).ifPresent(to -> prune(peer, origins, to)));
  }

  private void prune(Pubkey peer, List<Pubkey> origins, Endpoint to) {
    for (int first = 0; first < origins.size(); first += PruneData.MAXIMUM_ORIGINS) {
      int last = Math.min(origins.size(), first + PruneData.MAXIMUM_ORIGINS);
      PruneData data = PruneData.sign(signer, origins.subList(first, last), peer, clock.unixMs());
      outbox.prune(new GossipMessage.Prune(data), to);
    }
  }

  /// Returns whether the contact info in a pull request should be stored. A requester signs a new
  /// one for each pull round, and storing every one would push it through the cluster twice a
  /// second. A contact info that differs only in its wallclock is therefore stored at most once per
  /// refresh period.
  private boolean shouldStore(ContactInfo info) {
    return table
        .contact(info.owner())
        .filter(
            stored ->
                info.wallclockMs() - stored.wallclockMs() <= GossipTimers.REFRESH_INTERVAL_MS
                    && stored.at(info.wallclockMs()).equals(info))
        .isEmpty();
  }
}
