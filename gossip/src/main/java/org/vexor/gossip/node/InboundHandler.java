package org.vexor.gossip.node;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.DecodedValues;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.MessageReader;
import org.vexor.gossip.message.Ping;
import org.vexor.gossip.message.Pong;
import org.vexor.gossip.push.ReceivedCache;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.gossip.verify.Unverified;
import org.vexor.gossip.verify.VerifyQueue;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.overload.SourceKey;
import org.vexor.packet.overload.VerificationBudget;
import org.vexor.solana.Pubkey;

/// The receive path before signature verification: rate limits, decodes and deduplicates packets,
/// then queues them for the verifier.
final class InboundHandler implements DatagramHandler {
  /// Rate limit per source address. Each packet and each value to verify costs one token. A cluster
  /// of 5000 nodes produces about 4000 values per second, spread over several peers.
  private static final double TOKENS_PER_SECOND = 4_000;

  private static final double BURST = 8_000;
  private static final int MAXIMUM_SENDERS = 16_384;

  /// The capacity of the cache of decoded values. It is twice the number of identities that Agave's
  /// table holds, so that a refresh of all contact infos causes few collisions.
  private static final int DECODED_CACHE_CAPACITY = 1 << 14;

  /// Signature verifications per second, shared by all sources whose recent signatures were
  /// invalid.
  private static final int UNTRUSTED_VERIFICATIONS_PER_SECOND = 200;

  /// The verification queue depth from which unstaked sources without a verification history are
  /// also limited by the shared budget for untrusted sources.
  private static final int BACKLOG_THRESHOLD = 1024;

  private final Pubkey self;
  private final CrdsTable table;
  private final ReceivedCache receivedCache;
  private final VerifyQueue queue;
  private final Predicate<Endpoint> isEntrypoint;
  private final GossipCounters counters;
  private final GossipClock clock;
  private final VerificationBudget verificationBudget;
  private final MessageReader reader = new MessageReader(new DecodedValues(DECODED_CACHE_CAPACITY));
  private final byte[] packetBuffer = new byte[MessageReader.MAXIMUM_BYTES + 1];
  private final SenderBudgets<Endpoint> budgets =
      new SenderBudgets<>(TOKENS_PER_SECOND, BURST, MAXIMUM_SENDERS);

  InboundHandler(
      Pubkey self,
      CrdsTable table,
      ReceivedCache receivedCache,
      VerifyQueue queue,
      Predicate<Endpoint> isEntrypoint,
      GossipCounters counters,
      GossipClock clock) {
    this.self = self;
    this.table = table;
    this.receivedCache = receivedCache;
    this.queue = queue;
    this.isEntrypoint = isEntrypoint;
    this.counters = counters;
    this.clock = clock;
    verificationBudget =
        new VerificationBudget(
            UNTRUSTED_VERIFICATIONS_PER_SECOND, TimeUnit.MILLISECONDS.toNanos(clock.uptimeMs()));
  }

  @Override
  public void onDatagram(PacketPort port, Datagram datagram) {
    counters.count(GossipCount.DATAGRAMS);
    long nowMs = clock.uptimeMs();
    Endpoint source = datagram.source();
    if (!budgets.hasTokens(source, nowMs)) {
      counters.count(GossipCount.OVER_BUDGET);
      counters.recordRejectedSource(source);
      return;
    }
    budgets.charge(source, 1, nowMs);
    int length = Math.min(datagram.length(), packetBuffer.length);
    MemorySegment.copy(
        datagram.segment(), ValueLayout.JAVA_BYTE, datagram.offset(), packetBuffer, 0, length);
    switch (reader.read(packetBuffer, 0, length)) {
      case MessageReader.Reading.Refused refused -> {
        counters.recordDecodeFailure(refused.reason());
        counters.recordRejectedSource(source);
      }
      case MessageReader.Reading.Read read -> onMessage(read.message(), source, nowMs);
    }
  }

  private void onMessage(GossipMessage message, Endpoint source, long nowMs) {
    if (message.from().equals(self)) {
      counters.count(GossipCount.FROM_SELF);
      return;
    }
    List<CrdsValue> newValues =
        switch (message) {
          case GossipMessage.Push push -> newValuesOfPush(push);
          case GossipMessage.PullResponse response -> newValues(response.values());
          case GossipMessage.PullRequest request -> List.of();
          case GossipMessage.Prune prune -> List.of();
          case Ping ping -> List.of();
          case Pong pong -> List.of();
        };
    boolean nothingNew =
        newValues.isEmpty()
            && (message instanceof GossipMessage.Push
                || message instanceof GossipMessage.PullResponse);
    if (nothingNew) {
      counters.count(GossipCount.NOTHING_NEW);
      return;
    }
    budgets.charge(source, newValues.size(), nowMs);
    boolean isStaked =
        table.ownerOfGossip(source).filter(owner -> table.stakes().lamports(owner) > 0).isPresent();
    if (!admits(sourceKey(source), isStaked, Math.max(1, newValues.size()), nowMs)) {
      counters.count(GossipCount.OVER_BUDGET);
      counters.recordRejectedSource(source);
      return;
    }
    // At a start, an entrypoint's ping must not wait behind thousands of saved contacts.
    boolean hasPriority = isStaked || (message instanceof Ping && isEntrypoint.test(source));
    boolean isQueued = queue.offer(new Unverified(message, newValues, source), hasPriority);
    counters.count(isQueued ? counterFor(message) : GossipCount.VERIFIER_FULL);
  }

  private List<CrdsValue> newValues(List<CrdsValue> values) {
    var newValues = new ArrayList<CrdsValue>(values.size());
    for (CrdsValue value : values) {
      if (table.contains(value)) {
        counters.count(GossipCount.VALUES_DUPLICATE);
      } else if (table.accepts(value.data().kind())) {
        newValues.add(value);
      } else {
        counters.outcome(InsertOutcome.KIND_REMOVED);
      }
    }
    return newValues;
  }

  /// Records duplicates in the received cache, which selects the peers to prune, and returns the
  /// new values. Duplicates need no verification: they were verified when they first arrived.
  private List<CrdsValue> newValuesOfPush(GossipMessage.Push push) {
    for (CrdsValue value : push.values()) {
      if (table.contains(value)) {
        table
            .entry(value.label())
            .ifPresent(
                entry ->
                    receivedCache.record(
                        value.data().owner(), push.from(), entry.countDuplicate()));
      }
    }
    return newValues(push.values());
  }

  /// Returns whether a message that needs `signatureCount` verifications may be queued. A source
  /// with a positive score (its recent signatures were valid) is always admitted. A source with a
  /// score of 0 (no history) is admitted if it is staked or the queue is short. All others draw on
  /// a shared budget, and are charged in advance, because verification results arrive too late to
  /// stop a flood.
  private boolean admits(long source, boolean isStaked, int signatureCount, long nowMs) {
    int score = verificationBudget.score(source);
    if (score > 0 || (score == 0 && (isStaked || queue.waiting() < BACKLOG_THRESHOLD))) {
      return true;
    }
    long nowNs = TimeUnit.MILLISECONDS.toNanos(nowMs);
    boolean isAdmitted =
        verificationBudget.admits(source, nowNs)
            || (isStaked && verificationBudget.admitsPriority(nowNs));
    if (isAdmitted) {
      verificationBudget.wasted(source, signatureCount);
    }
    return isAdmitted;
  }

  /// Records the verifier's result for a message.
  void onVerified(Endpoint source, int badSignatures) {
    if (badSignatures == 0) {
      verificationBudget.useful(sourceKey(source));
    } else {
      counters.add(GossipCount.BAD_SIGNATURES, badSignatures);
      counters.recordRejectedSource(source);
      verificationBudget.failed(sourceKey(source));
    }
  }

  /// Returns the key under which the verification budget tracks `source`. It includes the port,
  /// because several nodes may share an IP address.
  private static long sourceKey(Endpoint source) {
    return SourceKey.of(source.high(), source.low()) ^ (long) source.port() << 48;
  }

  private static GossipCount counterFor(GossipMessage message) {
    return switch (message) {
      case GossipMessage.PullRequest request -> GossipCount.PULL_REQUESTS;
      case GossipMessage.PullResponse response -> GossipCount.PULL_RESPONSES;
      case GossipMessage.Push push -> GossipCount.PUSHES;
      case GossipMessage.Prune prune -> GossipCount.PRUNES;
      case Ping ping -> GossipCount.PINGS;
      case Pong pong -> GossipCount.PONGS;
    };
  }
}
