package org.vexor.node.cli.vote;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.message.VotorDatagrams;
import org.vexor.votor.transport.VotorClose;
import org.vexor.votor.transport.VotorServer;
import org.vexor.votor.voter.VoteHistory;

/// Tests sending Alpenglow votes in a validator set of two with equal stakes: the sender, and a
/// peer whose server runs on loopback.
final class AlpenglowVoteSenderTest {
  private static final int SHRED_VERSION = 5;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Vote NOTARIZE_VOTE = Vote.of(VoteKind.NOTARIZE, 9, Hash.ZERO);

  private final Keypair senderIdentity = Keypair.generate();
  private final Keypair voter = Keypair.generate();
  private final Keypair peerIdentity = Keypair.generate();
  private final RankMap validatorSet = createValidatorSet();
  private final LinkedBlockingQueue<byte[]> receivedDatagrams = new LinkedBlockingQueue<>();
  private final PortLoops loops =
      PortLoops.start("votor-test", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  private final VotorServer peerServer =
      VotorServer.start(
          loops,
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
          peerIdentity,
          senderIdentity.publicKey()::equals,
          (_, datagram) -> receivedDatagrams.add(datagram));

  /// Returns the validator set of epoch 0, in which all validators have a stake of 50 and use their
  /// identity as their vote account.
  private RankMap createValidatorSet(Keypair... moreValidators) {
    List<RankedValidator> validators = new ArrayList<>();
    for (Keypair identity :
        Stream.concat(Stream.of(senderIdentity, peerIdentity), Stream.of(moreValidators))
            .toList()) {
      validators.add(
          new RankedValidator(
              identity.publicKey(),
              identity.publicKey(),
              BlsSecretKey.derive(identity.equals(senderIdentity) ? voter : identity).publicKey(),
              50));
    }
    return RankMap.ordered(0, validators);
  }

  @AfterEach
  void closeAll() {
    peerServer.close();
    loops.close();
  }

  private AlpenglowVoteSender.Outcome send(Keypair authorizedVoter, VoteHistory history, Vote vote)
      throws IOException {
    return new AlpenglowVoteSender(
            senderIdentity, authorizedVoter, history, SHRED_VERSION, validatorSet)
        .send(vote, () -> Map.of(peerIdentity.publicKey(), peerServer.localAddress()), TIMEOUT);
  }

  @Test
  void sendsAVoteAndRefusesAConflictingOne() throws Exception {
    VoteHistory history = VoteHistory.inMemory();
    AlpenglowVoteSender.Outcome.Sent sent =
        assertInstanceOf(
            AlpenglowVoteSender.Outcome.Sent.class, send(voter, history, NOTARIZE_VOTE));
    assertEquals(1, sent.reached());
    assertEquals(50, sent.stakePercent());
    assertArrayEquals(
        VotorDatagrams.write(
            NOTARIZE_VOTE,
            BlsSecretKey.derive(voter).sign(NOTARIZE_VOTE.payload(SHRED_VERSION)),
            SHRED_VERSION),
        receivedDatagrams.poll(2, TimeUnit.MINUTES));
    AlpenglowVoteSender.Outcome.Refused refused =
        assertInstanceOf(
            AlpenglowVoteSender.Outcome.Refused.class,
            send(voter, history, Vote.of(VoteKind.SKIP, 9)));
    assertTrue(refused.reason().contains("CONTRADICTING"), refused::reason);
  }

  private AlpenglowVoteSender newSender(VoteHistory history) {
    return new AlpenglowVoteSender(senderIdentity, voter, history, SHRED_VERSION, validatorSet);
  }

  @Test
  void waitsForGossipToFindAValidator() throws IOException {
    var gossipLookupCount = new AtomicInteger();
    AlpenglowVoteSender.Outcome outcome =
        newSender(VoteHistory.inMemory())
            .send(
                NOTARIZE_VOTE,
                () ->
                    gossipLookupCount.incrementAndGet() < 20
                        ? Map.of()
                        : Map.of(peerIdentity.publicKey(), peerServer.localAddress()),
                TIMEOUT);
    assertEquals(1, assertInstanceOf(AlpenglowVoteSender.Outcome.Sent.class, outcome).reached());
  }

  @Test
  void aValidatorThatBansTheSenderIsNotReached() throws IOException {
    AlpenglowVoteSender.Outcome outcome =
        newSender(VoteHistory.inMemory())
            .send(
                NOTARIZE_VOTE,
                () -> {
                  // The sender polls for addresses. Ban it once its first datagram has arrived.
                  if (!receivedDatagrams.isEmpty()) {
                    peerServer.ban(senderIdentity.publicKey());
                  }
                  return Map.of(peerIdentity.publicKey(), peerServer.localAddress());
                },
                TIMEOUT);
    var unreached =
        new AlpenglowVoteSender.Unreached(
            peerIdentity.publicKey(),
            Optional.of(peerServer.localAddress()),
            Optional.of(VotorClose.BANNED),
            true);
    assertEquals(new AlpenglowVoteSender.Outcome.Sent(0, 0, List.of(unreached)), outcome);
  }

  /// The sender and the first peer have two thirds of the stake. Gossip finds the second peer in
  /// the 40th lookup after the first one has the vote, and no longer lists the first.
  @Test
  void reachesAValidatorThatIsFoundLongAfterAQuorum() throws IOException {
    Keypair late = Keypair.generate();
    var lateDatagrams = new LinkedBlockingQueue<byte[]>();
    var lookups = new AtomicInteger();
    try (VotorServer lateServer =
        VotorServer.start(
            loops,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            late,
            senderIdentity.publicKey()::equals,
            (_, datagram) -> lateDatagrams.add(datagram))) {
      var first = Map.of(peerIdentity.publicKey(), peerServer.localAddress());
      AlpenglowVoteSender.Outcome outcome =
          newSender(late)
              .send(
                  NOTARIZE_VOTE,
                  () ->
                      receivedDatagrams.isEmpty() || lookups.incrementAndGet() < 40
                          ? first
                          : Map.of(late.publicKey(), lateServer.localAddress()),
                  TIMEOUT);
      assertEquals(new AlpenglowVoteSender.Outcome.Sent(2, 200.0 / 3, List.of()), outcome);
      assertArrayEquals(receivedDatagrams.peek(), lateDatagrams.peek());
    }
  }

  @Test
  void listsEachValidatorThatWasNotReached() throws IOException {
    Keypair silent = Keypair.generate();
    Keypair unknown = Keypair.generate();
    try (var silentSocket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      var silentAddress = (InetSocketAddress) silentSocket.getLocalSocketAddress();
      var peers =
          Map.of(
              peerIdentity.publicKey(),
              peerServer.localAddress(),
              silent.publicKey(),
              silentAddress);
      AlpenglowVoteSender.Outcome.Sent sent =
          assertInstanceOf(
              AlpenglowVoteSender.Outcome.Sent.class,
              newSender(silent, unknown).send(NOTARIZE_VOTE, () -> peers, Duration.ofSeconds(5)));
      assertEquals(1, sent.reached());
      assertEquals(
          Set.of(
              new AlpenglowVoteSender.Unreached(
                  silent.publicKey(), Optional.of(silentAddress), Optional.empty(), false),
              new AlpenglowVoteSender.Unreached(
                  unknown.publicKey(), Optional.empty(), Optional.empty(), false)),
          Set.copyOf(sent.unreached()));
    }
  }

  private AlpenglowVoteSender newSender(Keypair... moreValidators) {
    return new AlpenglowVoteSender(
        senderIdentity,
        voter,
        VoteHistory.inMemory(),
        SHRED_VERSION,
        createValidatorSet(moreValidators));
  }

  @Test
  void reportsDiscoveryAndConnectionFailuresSeparately() throws IOException {
    VoteHistory history = VoteHistory.inMemory();
    Duration timeout = Duration.ofMillis(200);
    String undiscoveredOutcome =
        newSender(history).send(NOTARIZE_VOTE, Map::of, timeout).toString();
    assertTrue(
        undiscoveredOutcome.contains("gossip found none of the 1 other"), undiscoveredOutcome);
    try (var unresponsiveSocket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      var peers =
          Map.of(
              peerIdentity.publicKey(),
              (InetSocketAddress) unresponsiveSocket.getLocalSocketAddress());
      String unconnectedOutcome =
          newSender(history).send(NOTARIZE_VOTE, () -> peers, timeout).toString();
      assertTrue(
          unconnectedOutcome.contains("none accepted a QUIC connection"), unconnectedOutcome);
    }
    assertEquals(List.of(), history.votes());
  }

  @Test
  void refusesAWrongBlsKeyAndAnUnstakedIdentity() throws IOException {
    VoteHistory history = VoteHistory.inMemory();
    // The BLS key is derived from the identity here, but the registered one is from `voter`.
    assertInstanceOf(
        AlpenglowVoteSender.Outcome.Refused.class, send(senderIdentity, history, NOTARIZE_VOTE));
    var unstakedSender =
        new AlpenglowVoteSender(Keypair.generate(), voter, history, SHRED_VERSION, validatorSet);
    assertInstanceOf(
        AlpenglowVoteSender.Outcome.Refused.class,
        unstakedSender.send(NOTARIZE_VOTE, Map::of, TIMEOUT));
    assertEquals(List.of(), history.votes());
  }
}
