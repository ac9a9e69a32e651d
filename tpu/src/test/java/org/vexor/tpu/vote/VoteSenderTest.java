package org.vexor.tpu.vote;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.vote.VoteInstruction;
import org.vexor.solana.vote.VoteParseResult;
import org.vexor.solana.vote.VoteTransactions;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.PlannedLeader;
import org.vexor.tpu.send.TpuTarget;

final class VoteSenderTest {
  private static final Hash BLOCKHASH = Hash.of(new byte[Hash.LENGTH]);
  private static final Pubkey VOTE_ACCOUNT = Keypair.generate().publicKey();

  private final Keypair identity = Keypair.generate();
  private final Keypair authorizedVoter = Keypair.generate();
  private final List<byte[]> sentOverUdp = new ArrayList<>();
  private final List<byte[]> sentOverQuic = new ArrayList<>();
  private final List<byte[]> sentOverGossip = new ArrayList<>();
  private List<PlannedLeader> targets = List.of();

  @TempDir private Path directory;
  private VoteGuard guard;
  private VoteSender sender;

  @BeforeEach
  void open() throws IOException {
    guard = VoteGuard.open(directory, VOTE_ACCOUNT);
    sender = sender(udpAndGossip());
    targets = List.of(leader(8, 9_001), leader(12, 9_002));
  }

  @AfterEach
  void close() throws IOException {
    guard.close();
  }

  private VoteTransports udpAndGossip() {
    return VoteTransports.udp((transaction, destination) -> sentOverUdp.add(transaction))
        .withGossip((transaction, slot) -> sentOverGossip.add(transaction));
  }

  private VoteSender sender(VoteTransports transports) {
    return new VoteSender(
        new VoteSender.Voter(
            TransactionSigner.of(identity), TransactionSigner.of(authorizedVoter), VOTE_ACCOUNT),
        guard,
        nowNs -> new LeaderPlan(Optional.empty(), targets, List.of(), List.of()),
        transports);
  }

  /// Returns a leader whose QUIC vote port is `udpVotePort + 100`.
  private static PlannedLeader leader(long slot, int udpVotePort) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return new PlannedLeader(
        slot,
        new LeaderContact(
            Keypair.generate().publicKey(),
            Optional.empty(),
            Optional.of(new InetSocketAddress(loopback, udpVotePort)),
            Optional.of(new InetSocketAddress(loopback, udpVotePort + 100))));
  }

  private static VoteInstruction.Vote vote(long root, long... slots) {
    return new VoteInstruction.Vote(VoteGuardTest.tower(root, slots), Optional.empty());
  }

  @Test
  void sendsTheSameSignedVoteToEachLeaderAndToGossip() throws IOException {
    VoteInstruction.Vote vote = vote(3, 6, 7);
    var sent = assertInstanceOf(VoteOutcome.Sent.class, sender.send(vote, BLOCKHASH, 0));
    assertEquals(7, sent.slot());
    assertEquals(2, sentOverUdp.size());
    assertEquals(2, sent.deliveries().size());
    assertTrue(sent.gossiped());
    assertArrayEquals(sentOverUdp.getFirst(), sentOverGossip.getFirst());
    TransactionView view = new TransactionView();
    byte[] bytes = sentOverUdp.getFirst();
    assertEquals(TransactionRefusal.NONE, view.parseExact(bytes, 0, bytes.length));
    Ed25519Verifier verifier = new Ed25519Verifier();
    assertTrue(
        view.verify(
            (buffer, key, signature, message, length) ->
                verifier.verify(buffer, message, length, buffer, signature, buffer, key)));
    assertTrue(view.isSimpleVote());
    var parsedVote = assertInstanceOf(VoteParseResult.Vote.class, VoteTransactions.read(view));
    assertEquals(vote, parsedVote.vote());
    assertEquals(VOTE_ACCOUNT, parsedVote.voteAccount());
    assertEquals(authorizedVoter.publicKey(), parsedVote.authorizedVoter());
  }

  @Test
  void alsoSendsOverQuicIfConfigured() throws IOException {
    List<TpuTarget> quicTargets = new ArrayList<>();
    sender =
        sender(
            new VoteTransports(
                udpAndGossip().datagrams(),
                Optional.of(
                    (transaction, voteTargets) -> {
                      quicTargets.addAll(voteTargets);
                      return sentOverQuic.add(transaction);
                    }),
                udpAndGossip().gossip()));
    var sent = assertInstanceOf(VoteOutcome.Sent.class, sender.send(vote(-1, 7), BLOCKHASH, 0));
    assertEquals(4, sent.deliveries().size());
    assertEquals(2, sentOverUdp.size());
    assertEquals(1, sentOverQuic.size());
    assertEquals(
        List.of(9_101, 9_102),
        quicTargets.stream().map(target -> target.address().getPort()).toList());
  }

  @Test
  void gossipNeedsNoLeader() throws IOException {
    targets = List.of();
    sender =
        sender(
            new VoteTransports(
                Optional.empty(),
                Optional.empty(),
                Optional.of((transaction, slot) -> sentOverGossip.add(transaction))));
    var sent = assertInstanceOf(VoteOutcome.Sent.class, sender.send(vote(-1, 7), BLOCKHASH, 0));
    assertTrue(sent.gossiped());
    assertEquals(List.of(), sent.deliveries());
    assertEquals(1, sentOverGossip.size());
  }

  @Test
  void requiresATransport() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new VoteTransports(Optional.empty(), Optional.empty(), Optional.empty()));
  }

  @Test
  void sendsNothingIfTheGuardRefuses() throws IOException {
    sender.send(vote(-1, 7), BLOCKHASH, 0);
    sentOverUdp.clear();
    sentOverGossip.clear();
    var refused =
        assertInstanceOf(VoteOutcome.Refused.class, sender.send(vote(-1, 7), BLOCKHASH, 0));
    assertEquals(GuardVerdict.SAME_SLOT, refused.reason());
    assertEquals(7, refused.last().orElseThrow().slot());
    assertInstanceOf(VoteOutcome.Refused.class, sender.send(vote(-1, 6), BLOCKHASH, 0));
    assertEquals(List.of(), sentOverUdp);
    assertEquals(List.of(), sentOverGossip);
  }

  @Test
  void recordsNothingWithoutALeader() throws IOException {
    List<PlannedLeader> savedTargets = targets;
    targets = List.of();
    sender = sender(VoteTransports.udp((transaction, destination) -> sentOverUdp.add(transaction)));
    assertInstanceOf(VoteOutcome.NobodyKnown.class, sender.send(vote(-1, 7), BLOCKHASH, 0));
    assertEquals(Optional.empty(), guard.last());
    targets = savedTargets;
    assertInstanceOf(VoteOutcome.Sent.class, sender.send(vote(-1, 7), BLOCKHASH, 0));
  }
}
