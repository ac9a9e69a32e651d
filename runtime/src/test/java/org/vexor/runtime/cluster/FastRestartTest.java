package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.MessageReader;
import org.vexor.gossip.message.MessageWriter;
import org.vexor.gossip.node.GossipCount;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.Keypair;

/// When a node with a public address advertises its TVU, on a simulated network and clock.
final class FastRestartTest {
  private static final long START_MS = 1_800_000_000_000L;
  private static final Endpoint ENTRYPOINT = Endpoint.parse("203.0.113.2:8001");
  private static final Endpoint GOSSIP = Endpoint.parse("203.0.113.1:9001");
  private static final Keypair IDENTITY = Keypair.fromSeed(new byte[Keypair.SEED_LENGTH]);

  /// A record of format version 1, saved at [#START_MS].
  private static final String SAMPLE =
      "1 4zvwRjXUKGfvwnParsHAS3HuSVzV5cA4McphgmoCtajS 77 203.0.113.1 1800000000000\n";

  private long elapsedMs;
  private long clockErrorMs;
  private final MemoryNetwork network = new MemoryNetwork(1, () -> elapsedMs * 1_000_000);
  private final List<Membership> members = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private Map<Pubkey, Long> stakes = Map.of(Pubkey.ZERO, 1L);
  private Executor background = Runnable::run;
  private final Path directory;
  private final Path file;

  FastRestartTest(@TempDir Path directory) {
    this.directory = directory;
    file = directory.resolve("contacts.tvu");
  }

  @BeforeEach
  void startEntrypoint() {
    open(Keypair.generate(), ENTRYPOINT, Optional.empty());
  }

  @AfterEach
  void close() {
    members.forEach(Membership::close);
  }

  /// All members but the node under test advertise their TVU unconditionally, like Agave.
  private Membership open(Keypair identity, Endpoint gossip, Optional<Path> contacts) {
    boolean isNode = contacts.isPresent();
    Membership member =
        Membership.open(
            new JoinPlan(identity, 77, gossip, gossip.withPort(0), List.of(ENTRYPOINT), contacts)
                .withAdvertised(UnaryOperator.identity(), !isNode),
            new Membership.Host(
                network.engine(EngineOptions.DEFAULT),
                () -> START_MS + elapsedMs + (isNode ? clockErrorMs : 0),
                new SplittableRandom(gossip.port()),
                background),
            () -> elapsedMs * 1_000_000,
            Map.of(SocketKey.TVU, gossip.withPort(gossip.port() + 1)),
            () -> stakes,
            (_, message) -> log.add(message),
            log::add,
            _ -> {});
    members.add(member);
    return member;
  }

  private Membership start() {
    Membership node = open(IDENTITY, GOSSIP, Optional.of(directory.resolve("contacts")));
    node.enableFastRestart();
    return node;
  }

  private void startNeighbor() {
    open(Keypair.generate(), GOSSIP.withPort(8001), Optional.empty());
  }

  private Membership restart(Membership node) {
    members.remove(node);
    node.close();
    elapsedMs += 2_000;
    return start();
  }

  private void run(int seconds) throws Exception {
    for (int step = 1; step <= seconds * 10; step++) {
      elapsedMs += 100;
      for (Membership member : members) {
        for (Worker worker : member.workers()) {
          worker.agent().doWork();
        }
        if (step % 10 == 0) {
          member.tick(elapsedMs * 1_000_000);
        }
      }
    }
  }

  private static boolean advertises(Membership node) {
    return node.sockets().containsKey(SocketKey.TVU);
  }

  private ContactInfo seenByEntrypoint() {
    return members.getFirst().node().contacts().stream()
        .map(KnownContact::info)
        .filter(info -> info.owner().equals(IDENTITY.publicKey()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void advertisesWithoutInterruptionAfterARestart() throws Exception {
    Membership node = start();
    run(5);
    assertFalse(advertises(node));
    assertFalse(Files.exists(file));
    run(330);
    assertTrue(Files.exists(file), "the record must not depend on a clean shutdown");
    node = restart(node);
    for (int second = 0; second < 70; second++) {
      assertTrue(advertises(node));
      assertTrue(seenByEntrypoint().socket(SocketKey.TVU).isPresent());
      run(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', true",
    "1800000000000, 1799999700000, true",
    "1800000000000, 1799999699999, false",
    "1800000000000, 1800000000001, false",
    "1800000000000, 99999999999999999999, false",
    "203.0.113.1, 203.0.113.11, false",
    "' 77 ', ' 78 ', false",
    "4zvw, 5zvw, false",
    "1 4zvw, 2 4zvw, false",
    "' 1800000000000', '', false"
  })
  void trustsOnlyARecentRecordOfTheSameNode(String text, String replacement, boolean isTrusted)
      throws Exception {
    Files.writeString(file, SAMPLE.replace(text, replacement));
    Membership node = start();
    assertEquals(isTrusted, advertises(node));
    run(2);
    assertEquals(isTrusted, advertises(node));
  }

  @Test
  void withdrawsForANeighborThatStartedWhileItWasDown() throws Exception {
    Files.writeString(file, SAMPLE);
    startNeighbor();
    run(5);
    Membership node = start();
    run(7);
    assertFalse(advertises(node));
    assertFalse(advertises(restart(node)));
  }

  /// On another port, the earlier contact info stays active for 15 s from its arrival. The pull
  /// filter that covers it depends on the key, so it may arrive until the entrypoint drops it.
  @ParameterizedTest
  @CsvSource({"9001, 11", "9101, 30"})
  void anEarlierRunWithAnotherIdentityDelaysAStartOnlyBriefly(int port, int seconds)
      throws Exception {
    Membership earlier = open(Keypair.generate(), GOSSIP.withPort(port), Optional.empty());
    run(10);
    Membership node = restart(earlier);
    run(seconds);
    assertTrue(advertises(node));
    assertFalse(log.toString().contains("same IP address"), log::toString);
  }

  @Test
  void namesAStoppedValidatorAndStillAdvertises() throws Exception {
    Keypair key = Keypair.generate();
    stakes = Map.of(key.publicKey(), 1L);
    Membership validator = open(key, GOSSIP.withPort(8001), Optional.empty());
    run(10);
    elapsedMs += 600_000;
    Membership node = restart(validator);
    run(20);
    assertTrue(advertises(node));
    String reason = node.sharedAddress().orElseThrow().reason();
    assertTrue(
        reason.contains(key.publicKey() + " has") && reason.contains("stopped at 2027-01-15T08:00"),
        reason);
    assertEquals(1, log.stream().filter(line -> line.startsWith(reason)).count(), log::toString);
  }

  @Test
  void aNeighborRevokesTheRecordEvenDuringAWrite() throws Exception {
    Queue<Runnable> slowDisk = new ArrayDeque<>();
    background = slowDisk::add;
    Membership node = start();
    run(15);
    startNeighbor();
    run(15);
    assertFalse(advertises(node));
    slowDisk.remove().run();
    assertTrue(Files.exists(file));
    run(1);
    slowDisk.remove().run();
    assertFalse(Files.exists(file));
  }

  @Test
  void reportsAndDeletesARecordThatCannotBeChecked() throws IOException {
    Files.createSymbolicLink(file, file); // Fails with ELOOP, for root too.
    assertFalse(advertises(start()));
    assertFalse(Files.isSymbolicLink(file));
    assertTrue(log.toString().contains("cannot read " + file), log::toString);
    assertFalse(log.toString().contains("writable"), log::toString);
    assertFalse(log.toString().contains("corrupt"), log::toString);
  }

  @Test
  void ignoresABinaryRecordWithAWarning() throws IOException {
    Files.write(file, new byte[] {0, (byte) 0xc3, 0, 0});
    assertFalse(advertises(start()));
    assertTrue(log.stream().anyMatch(line -> line.startsWith("ignoring " + file)), log::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdentityWithStakeOrUnknownStakeAlwaysSearchesFirst(boolean isKnown) throws Exception {
    Membership node = start();
    run(15);
    assertTrue(Files.exists(file));
    stakes = isKnown ? Map.of(IDENTITY.publicKey(), 1L) : Map.of();
    run(70);
    assertTrue(advertises(node));
    assertFalse(advertises(restart(node)));
  }

  /// A peer pushes the contact info of an earlier process, whose clock was ahead.
  @ParameterizedTest
  @ValueSource(ints = {9001, 9101})
  void mayRestartAfterADuplicateInstanceOnlyIfThatHadTheSameAddress(int port) throws Exception {
    clockErrorMs = 10_000;
    Membership earlier = open(IDENTITY, GOSSIP.withPort(port), Optional.of(directory.resolve("c")));
    run(2);
    List<CrdsValue> values = members.getFirst().node().contactsToSave();
    clockErrorMs = 0;
    Membership node = restart(earlier);
    var out = new WireWriter(new byte[MessageReader.MAXIMUM_BYTES]);
    MessageWriter.write(new GossipMessage.Push(Pubkey.ZERO, values), out);
    byte[] push = out.toByteArray();
    try (PacketEngine peer = network.engine(EngineOptions.DEFAULT)) {
      var from = peer.open(PortOptions.bind(ENTRYPOINT.withPort(1)), (_, _) -> {});
      assertTrue(from.send(MemorySegment.ofArray(push), 0, push.length, GOSSIP));
      int _ = peer.doWork();
      run(2);
    }
    assertTrue(log.stream().anyMatch(line -> line.contains("duplicate instance")), log::toString);
    assertEquals(port != GOSSIP.port(), node.hasDuplicateInstance());
  }

  @Test
  void aCrashLoopUsesTheRecordOnce() throws Exception {
    Files.writeString(file, SAMPLE);
    Membership node = start();
    run(3);
    assertFalse(advertises(restart(node)));
  }

  /// A host without a hardware clock boots with the time of its shutdown.
  @Test
  void withdrawsWhenACorrectedClockShowsThatTheRecordIsStale() throws Exception {
    Files.writeString(file, SAMPLE);
    elapsedMs = 3_600_000;
    clockErrorMs = -elapsedMs;
    Membership node = start();
    run(2);
    clockErrorMs = 0;
    run(4);
    assertFalse(advertises(node));
  }

  @Test
  void withdrawsIfNoPeerAnswersForAMinute() throws Exception {
    Files.writeString(file, SAMPLE);
    network.impair(Impairment.NONE.withLoss(1));
    Membership node = start();
    run(62);
    assertFalse(advertises(node));
  }

  @Test
  void doesNotRenewTheRecordDuringAnOutage() throws Exception {
    Membership node = start();
    run(15);
    network.impair(Impairment.NONE.withLoss(1));
    run(310);
    assertFalse(advertises(restart(node)));
  }

  @Test
  void runsWithOneWarningIfTheRecordCannotBeWritten() throws Exception {
    Files.createDirectories(file.resolve("occupied"));
    Membership node = start();
    run(140);
    assertTrue(advertises(node));
    assertEquals(1, log.stream().filter(line -> line.contains(file.toString())).count());
  }

  @Test
  void trustsOnlyARecordThatItCanDelete() throws IOException {
    Files.writeString(file, SAMPLE);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-x------"));
    // Root can write regardless.
    assertEquals(Files.isWritable(directory), advertises(start()));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
  }

  /// The periodic refreshes nearest to the end of the outage are at about 45 s and 52 s.
  @Test
  void pushesItsContactInfoWhenAnOutageEnds() throws Exception {
    var _ = start();
    run(16);
    network.impair(Impairment.NONE.withLoss(1));
    run(30);
    network.impair(Impairment.NONE);
    long endMs = START_MS + elapsedMs;
    long pushes = members.getFirst().node().counters().get(GossipCount.PUSHES);
    run(4);
    assertTrue(members.getFirst().node().counters().get(GossipCount.PUSHES) > pushes);
    assertTrue(seenByEntrypoint().wallclockMs() > endMs);
  }
}
