package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nats.client.Connection;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.PushSubscribeOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.serve.stream.TestBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// With a real server, where one is installed (Debian's nats-server).
final class NatsFeedTest {
  private static final int SLOTS = 60;
  private static final Hash AGREED =
      Hash.of(
          new byte[] {
            1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4, 5, 6, 7, 8, 1, 2, 3, 4, 5,
            6, 7, 8
          });
  private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(2);

  @TempDir private Path folder;

  @Test
  void twoNodesFeedOneStreamAndAKilledServerMissesNothing() throws Exception {
    Optional<Path> program = program();
    assumeTrue(program.isPresent(), "no nats-server here: apt-get install nats-server");
    int port = freePort();
    String url = "nats://127.0.0.1:" + port;
    Process server = start(program.get(), port);
    try (var one = feed(url, 1 << 24, Optional.empty());
        var other = feed(url, 1 << 24, Optional.empty())) {
      tell(one, 0, SLOTS / 3);
      tell(other, 0, SLOTS / 3);
      await(
          () -> figure(one, "published") + figure(other, "published") > 0,
          () -> one.status() + " " + other.status());
      server.destroyForcibly().waitFor();
      tell(one, SLOTS / 3, SLOTS);
      tell(other, SLOTS / 3, SLOTS);
      server = start(program.get(), port);
      await(() -> isDone(one) && isDone(other), () -> one.status() + " " + other.status());
      assertEquals(0, figure(one, "dropped") + figure(other, "dropped"));
      assertEquals(expected(), read(url));
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  /// The block that validators agreed on has a batch that the other one had as well.
  @Test
  void aReaderKnowsWhichEntriesAreOfTheBlockThatCounts() throws Exception {
    Optional<Path> program = program();
    assumeTrue(program.isPresent(), "no nats-server here: apt-get install nats-server");
    int port = freePort();
    String url = "nats://127.0.0.1:" + port;
    Process server = start(program.get(), port);
    try (var one = feed(url, 1 << 24, Optional.empty());
        var other = feed(url, 1 << 24, Optional.empty())) {
      for (NatsFeed feed : List.of(one, other)) {
        batch(feed, 0, 10);
        batch(feed, 32, 11);
        feed.listener().finished(7, Optional.of(Hash.ZERO));
        feed.listener().replaced(7, AGREED);
        batch(feed, 0, 10);
        batch(feed, 32, 12);
        feed.listener().finished(7, Optional.of(AGREED));
      }
      await(
          () ->
              figure(one, "published") + figure(other, "published") == 7
                  && figure(one, "known") + figure(other, "known") == 7,
          () -> one.status() + " " + other.status());
      assertEquals(Set.of(10, 12), standing(url));
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private static void batch(NatsFeed feed, int first, int length) {
    feed.listener().entries(7, first, first + 31, new byte[length], length);
  }

  /// Lengths of the batches that a reader is left with.
  private static Set<Integer> standing(String url) throws Exception {
    Set<Integer> standing = new HashSet<>();
    String counts = "";
    for (Message next : messages(url)) {
      String text = new String(next.getData(), StandardCharsets.US_ASCII);
      if (next.getSubject().endsWith("entries")) {
        String block = next.getHeaders().getFirst("Vexor-Block");
        if (counts.isEmpty() || counts.equals(block)) {
          standing.add(next.getData().length);
        }
      } else if (text.contains("replaced")) {
        counts = AGREED.toString();
        assertTrue(text.contains(counts), text);
        standing.clear();
      }
    }
    return standing;
  }

  private static void tell(NatsFeed feed, int from, int to) {
    for (int slot = from; slot < to; slot++) {
      byte[] bytes = new byte[8 + slot];
      bytes[7] = (byte) slot;
      feed.listener().entries(slot, 0, 31, bytes, bytes.length);
      feed.listener().finished(slot, Optional.empty());
    }
  }

  private static Set<String> expected() {
    Set<String> all = new HashSet<>();
    for (int slot = 0; slot < SLOTS; slot++) {
      all.add("vexor.entries " + slot + " 0-31 " + (8 + slot));
      all.add("vexor.slots {\"slot\":" + slot + ",\"status\":\"complete\"}");
    }
    return all;
  }

  /// All that is in the stream; nothing of it may be there twice.
  private static Set<String> read(String url) throws Exception {
    Set<String> found = new HashSet<>();
    for (Message next : messages(url)) {
      String text =
          next.getSubject().endsWith("slots")
              ? new String(next.getData(), StandardCharsets.US_ASCII)
              : "%s %s %d"
                  .formatted(
                      next.getHeaders().getFirst("Vexor-Slot"),
                      next.getHeaders().getFirst("Vexor-Shreds"),
                      next.getData().length);
      assertTrue(found.add(next.getSubject() + ' ' + text), text + " is there twice");
    }
    return found;
  }

  private static List<Message> messages(String url) throws Exception {
    List<Message> all = new ArrayList<>();
    Connection connection = Nats.connect(url);
    try {
      JetStreamSubscription stream =
          connection
              .jetStream()
              .subscribe("vexor.>", PushSubscribeOptions.builder().ordered(true).build());
      long messages =
          connection.jetStreamManagement().getStreamInfo("vexor").getStreamState().getMsgCount();
      for (long i = 0; i < messages; i++) {
        all.add(stream.nextMessage(Duration.ofNanos(PATIENCE_NS)));
      }
    } finally {
      connection.close();
    }
    return all;
  }

  private static boolean isDone(NatsFeed feed) {
    return figure(feed, "published") + figure(feed, "known") == 2 * SLOTS;
  }

  private static long figure(NatsFeed feed, String name) {
    return feed.status().getFirst().figures().getOrDefault(name, -1).longValue();
  }

  private static void await(BooleanSupplier condition, Supplier<Object> seen)
      throws InterruptedException {
    long endNs = System.nanoTime() + PATIENCE_NS;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < endNs, "waited in vain: " + seen.get());
      Thread.sleep(20);
    }
  }

  private Process start(Path program, int port) throws IOException {
    Path log = folder.resolve("log");
    return new ProcessBuilder(
            program.toString(),
            "-js",
            "-a",
            "127.0.0.1",
            "-p",
            Integer.toString(port),
            "-sd",
            folder.resolve("store").toString())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static Optional<Path> program() {
    return Stream.concat(
            Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1)),
            Stream.of("/usr/sbin"))
        .map(each -> Path.of(each, "nats-server"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static NatsFeed feed(String url, long bufferBytes, Optional<StoreContent> ledger)
      throws IOException {
    return new NatsFeed(
        new NatsConfig(List.of(URI.create(url)), "vexor", Optional.empty(), 1, bufferBytes),
        ledger,
        Throwable::printStackTrace);
  }

  @Test
  void droppedBatchesAreRefilledOrReported() throws Exception {
    assumeTrue(program().isPresent(), "nats-server is not installed");
    int port = freePort();
    String url = "nats://127.0.0.1:" + port;
    Process server = start(program().orElseThrow(), port);
    try (var ledger = new Ledger(folder.resolve("ledger"), 64 << 20)) {
      try (var feed = feed(url, 2 << 20, Optional.of(ledger.content()))) {
        store(ledger, 10);
        // 8 exceeds max_payload, 9 and 10 exceed the buffer, and only 10 is stored.
        for (int slot = 8; slot <= 10; slot++) {
          feed.listener().entries(slot, 0, 31, new byte[3 << 20], slot == 8 ? 2 << 20 : 3 << 20);
          feed.listener().finished(slot, Optional.empty());
          feed.listener().finalized(slot, Hash.ZERO);
        }
        feed.listener().gap(new ChainEntry.Gap(11, 12, ChainEntry.Reason.UNAVAILABLE));
        await(() -> figure(feed, "published") + figure(feed, "known") == 10, feed::status);
        assertEquals(2, figure(feed, "lost_slots"));
      }
      store(ledger, 13); // as by a node that was killed before it could publish
      try (var feed = feed(url, 0, Optional.of(ledger.content()))) {
        await(() -> figure(feed, "published") + figure(feed, "known") == 5, feed::status);
      }
      assertEquals(
          "abandoned gap abandoned gap 10 10 10 complete final gap 13 13 13 complete final",
          messages(url).stream().map(NatsFeedTest::summary).collect(Collectors.joining(" ")));
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private static String summary(Message message) {
    return message.getSubject().endsWith("entries")
        ? String.valueOf(message.getHeaders().getFirst("Vexor-Slot"))
        : new String(message.getData(), StandardCharsets.US_ASCII)
            .replaceAll(".*status\":\"(\\w+).*", "$1");
  }

  private static void store(Ledger ledger, long slot) throws InterruptedException {
    var block = TestBlock.of(slot, slot - 1);
    block.shreds().forEach(shred -> ledger.sink().accept(shred, 0, shred.length));
    ledger.finalized(block.link());
    await(() -> ledger.content().finality().from(slot).isPresent(), ledger::status);
  }

  @Test
  void credentialsSignWithTheirSeed() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("user.creds"),
            "-----BEGIN NATS USER JWT-----\na.b-c.d\n-----BEGIN USER NKEY SEED-----\nSU"
                + "A".repeat(56)
                + "\n");
    var credentials = new NatsCredentials(file);
    assertEquals("a.b-c.d", new String(credentials.getJWT()));
    assertArrayEquals(
        new Ed25519Signer(Keypair.fromSeed(new byte[32])).sign(new byte[3]).bytes(),
        credentials.sign(new byte[3]));
  }

  @Test
  void failuresDoNotShowThePassword() throws Exception {
    try (var feed = feed("nats://user:secret@127.0.0.1:" + freePort(), 0, Optional.empty())) {
      await(() -> !feed.status().toString().contains("not connected yet"), feed::status);
      assertFalse(feed.status().toString().contains("secret"));
    }
  }
}
