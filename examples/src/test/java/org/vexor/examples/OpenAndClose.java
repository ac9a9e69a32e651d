package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gossip.Gossip;
import org.vexor.masque.ProxyClient;
import org.vexor.packet.Endpoint;
import org.vexor.packet.UdpPort;
import org.vexor.solana.Pubkey;
import org.vexor.testkit.Descriptors;
import org.vexor.tpu.ClusterSender;
import org.vexor.turbine.Blocks;
import org.vexor.turbine.verify.SlotLeaders;

/// Repeatedly opens and closes a library entry point, fails if it leaks a descriptor, and prints
/// its threads and any leaked threads and memory. Arguments: CLASS_NAME and, if it needs one, the
/// address to connect to.
final class OpenAndClose {
  private static final int WARM_UP_ROUNDS = 3;
  private static final int ROUNDS = 8;
  private static final int BATCHES = 6;
  private static final int NEGLIGIBLE_KB = 512;

  /// Opens the entry point, and returns only when it is open.
  private interface Opener {
    AutoCloseable open() throws IOException;
  }

  public static void main(String[] arguments) throws Exception {
    Opener opener = opener(arguments);
    Set<String> before = threads();
    for (int i = 0; i < WARM_UP_ROUNDS; i++) {
      closeTwiceWhileInterrupted(opener.open());
    }
    Set<String> files = Descriptors.open();
    // The JVM occasionally grows by megabytes, but a leak grows in every batch.
    long growthKb = Long.MAX_VALUE;
    for (int batch = 0; batch < BATCHES && growthKb > NEGLIGIBLE_KB; batch++) {
      long memoryKb = memoryKb();
      for (int i = 0; i < ROUNDS; i++) {
        opener.open().close();
      }
      growthKb = Math.min(growthKb, growthKb(memoryKb));
    }
    Descriptors.assertNoneOpenedSince(files);
    try (var _ = opener.open()) {
      System.out.println("threads " + threadsSince(before));
    }
    System.out.println("threads left " + leakedThreads(before));

    System.out.println("KB left by each " + growthKb);
  }

  private static void closeTwiceWhileInterrupted(AutoCloseable opened) throws Exception {
    Thread.currentThread().interrupt();
    opened.close();
    // A Netty thread completes its termination future just before it exits.
    assertEquals(
        List.of(), threads().stream().filter(name -> name.matches("(gossip|landing).*")).toList());
    opened.close();
    assertTrue(Thread.interrupted());
  }

  private static Opener opener(String... arguments) {
    return switch (arguments[0]) {
      case "UdpPort" -> () -> UdpPort.open("127.0.0.1:0", (_, _) -> {});
      case "Blocks" ->
          () -> {
            var leaders = SlotLeaders.always(Pubkey.ZERO);
            return Blocks.receive(Endpoint.loopback(0), 1, leaders, _ -> {})::onClose;
          };
      case "ProxyClient" -> () -> ProxyClient.connect(arguments[1]);
      case "Gossip" -> () -> Gossip.join(arguments[1]);
      case "ClusterSender" -> () -> ClusterSender.connect(arguments[1]);
      default -> throw new IllegalArgumentException(arguments[0]);
    };
  }

  private static Set<String> threadsSince(Set<String> before) {
    Set<String> now = threads();
    now.removeAll(before);
    return now;
  }

  /// Returns the leaked threads. A joined thread can stay visible for a moment, so this retries.
  private static Set<String> leakedThreads(Set<String> before) {
    for (int i = 0; i < 100 && !threadsSince(before).isEmpty(); i++) {
      LockSupport.parkNanos(50_000_000);
    }
    return threadsSince(before);
  }

  /// Returns the thread names, without those that the JDK, Netty and Corretto manage.
  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(thread -> thread.getName().replaceAll("-[0-9]+", ""))
        .filter(
            name ->
                !name.matches(
                    "Attach.*|Signal.*|Common-Cleaner|ForkJoinPool.*|VirtualThread.*|.*Poller"
                        + "|globalEventExecutor|Native reference cleanup thread"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the memory growth per round, once it has settled. Frames are freed by the garbage
  /// collector.
  private static long growthKb(long before) throws IOException {
    long perRoundKb = Long.MAX_VALUE;
    for (int i = 0; i < 100 && perRoundKb > NEGLIGIBLE_KB; i++) {
      System.gc();
      LockSupport.parkNanos(50_000_000);
      perRoundKb = (memoryKb() - before) / ROUNDS;
    }
    return perRoundKb;
  }

  /// Returns the virtual memory size, which covers both malloc and mmap. The JVM reserves its heap
  /// at startup.
  private static long memoryKb() throws IOException {
    try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
      String size = lines.filter(line -> line.startsWith("VmSize")).findFirst().orElseThrow();
      return Long.parseLong(size.replaceAll("[^0-9]", ""));
    }
  }

  private OpenAndClose() {}
}
