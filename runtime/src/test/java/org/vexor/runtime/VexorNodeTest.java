package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.GenesisHash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.testkit.Await;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;

/// The life cycle of a node with every service, and the status that it reports when one of its
/// threads fails.
final class VexorNodeTest {
  private static final List<String> THREADS =
      List.of(
          "epochs",
          "ledger",
          "forward",
          "finality",
          "tvu",
          "tvu-decode",
          "serve-repair",
          "gossip",
          "gossip-verify",
          "ledger-repair",
          "repair",
          "retransmit",
          "monitor");

  private final StubRpc rpc = new StubRpc(Pubkey.ZERO.toString());
  private final IpEchoServer entrypoint = IpEchoServer.start(Endpoint.loopback(0), 7);
  private final AtomicLong skippedNs = new AtomicLong();
  private final Map<String, Callable<?>> faults = new ConcurrentHashMap<>();
  private final Set<String> agents = new HashSet<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();

  VexorNodeTest() throws IOException {}

  @AfterEach
  void close() {
    rpc.close();
    entrypoint.close();
  }

  static List<String> threads() {
    return THREADS;
  }

  static NodeConfig.Builder config() {
    return NodeConfig.builder()
        .shredVersion(7)
        .allowUnverifiedShreds(true)
        .tvu(Selection.automatic(Endpoint.loopback(0)).withPreference(BackendPreference.UDP))
        .warmUp(Optional.empty());
  }

  @Test
  void needsALeaderScheduleUnlessUnverifiedShredsAreAllowed() {
    NodeConfig.Builder config = NodeConfig.builder().entrypoint("127.0.0.1:1");
    var error = assertThrows(ConfigException.class, config::build);
    assertTrue(String.valueOf(error.getMessage()).contains("without a leader schedule"));
  }

  static ComponentStatus row(VexorNode node, String name) {
    return node.status().stream()
        .filter(row -> row.component().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private NodeConfig.Builder fullConfig(Path ledger) {
    return config()
        .entrypoint(entrypoint.localEndpoint().toString())
        .rpc(rpc.url().toString())
        .ledger(ledger)
        .retransmitBytesPerSecond(1_000_000)
        // With fewer destinations, forwarding has no thread of its own.
        .forward(Stream.of(9, 10, 11).map(Endpoint::loopback).toList())
        .log(
            (level, message) -> {
              if (level == System.Logger.Level.ERROR) {
                errors.add(message);
              }
            })
        .environment(
            new NodeEnvironment() {
              @Override
              public long nanoTime() {
                return System.nanoTime() + skippedNs.get();
              }
            })
        .service(
            new Service() {
              @Override
              public void start(NodeContext node) {
                node.supervisor().decorate(VexorNodeTest.this::withFaultInjection);
              }
            });
  }

  private Agent withFaultInjection(Agent agent) {
    agents.add(agent.roleName());
    return new Agent() {
      @Override
      public int doWork() throws Exception {
        Callable<?> fault = faults.get(roleName());
        if (fault != null) {
          var _ = fault.call();
        }
        return agent.doWork();
      }

      @Override
      public void onClose() {
        agent.onClose();
      }

      @Override
      public String roleName() {
        return agent.roleName();
      }
    };
  }

  @ParameterizedTest
  @MethodSource("threads")
  void aBlockedThreadIsDegradedAndADeadOneFailsTheNode(String thread, @TempDir Path ledger)
      throws Exception {
    var blocked = new CountDownLatch(1);
    var killed = new CountDownLatch(1);
    var cause = new OutOfMemoryError("injected");
    faults.put(
        thread,
        () -> {
          blocked.countDown();
          killed.await();
          throw cause;
        });
    try (VexorNode node = VexorNode.start(fullConfig(ledger).build())) {
      assertEquals(Set.copyOf(THREADS), agents);
      blocked.await();
      skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(6));
      if (thread.equals("epochs")) {
        // It may be waiting for a call, within that call's deadline.
        Await.until(() -> row(node, "threads").state() == ComponentStatus.State.READY);
        skippedNs.addAndGet(TimeUnit.MINUTES.toNanos(3));
      }
      // Only the blocked thread is still reported as stalled.
      Await.until(() -> !row(node, "threads").reason().contains(";"));
      ComponentStatus row = row(node, "threads");
      assertEquals(ComponentStatus.State.DEGRADED, row.state());
      assertTrue(row.reason().contains("thread " + thread + " has been stalled"), row.reason());
      boolean mayBlock = Set.of("ledger", "ledger-repair", "serve-repair").contains(thread);
      assertEquals(!mayBlock, node.notReadyReason().orElseThrow().contains("stalled"));

      killed.countDown();
      var failure = assertThrows(ExecutionException.class, () -> node.termination().get());
      assertSame(cause, assertInstanceOf(NodeFailure.class, failure.getCause()).getCause());
      assertTrue(node.notReadyReason().orElseThrow().startsWith("thread " + thread + " failed"));
    }
  }

  @Test
  void warmsUpTheReceivePathBeforeServicesStartAndTheirPathsAfterwards() throws Exception {
    Set<Thread> threadsBeforeStart = new HashSet<>();
    var warmUpThread = new CompletableFuture<Thread>();
    var service =
        new Service() {
          @Override
          public void prepare(NodeContext node) {
            threadsBeforeStart.addAll(Thread.getAllStackTraces().keySet());
          }

          @Override
          public void start(NodeContext node) {
            node.addWarmUp(_ -> warmUpThread.complete(Thread.currentThread()));
          }
        };
    NodeConfig config = config().warmUp(Optional.of(Duration.ZERO)).service(service).build();
    try (VexorNode _ = VexorNode.start(config)) {
      Await.until(warmUpThread::isDone);
      Thread thread = warmUpThread.get();
      assertTrue(threadsBeforeStart.contains(thread));
      Await.until(() -> !thread.isAlive());
    }
  }

  @Test
  void exceptionsAreCountedLoggedOnceAndFatalIfTheyLast(@TempDir Path ledger) throws Exception {
    try (VexorNode node = VexorNode.startEmbedded(fullConfig(ledger).build())) {
      node.doWork();
      faults.put(
          "repair",
          () -> {
            throw new IOException("injected");
          });
      for (int i = 0; i < 3; i++) {
        node.doWork();
      }
      assertEquals(3L, row(node, "threads").metrics().get("exceptions"));
      assertEquals(ComponentStatus.State.DEGRADED, row(node, "threads").state());
      assertEquals(1, errors.size());
      assertFalse(node.termination().isDone());
      skippedNs.addAndGet(TimeUnit.SECONDS.toNanos(6));
      node.doWork();
      assertTrue(node.termination().isCompletedExceptionally());
    }
  }

  @Test
  void twoNodesRunInOneJvmAndLeaveNoThread(@TempDir Path one, @TempDir Path other)
      throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Thread> started;
    try (VexorNode first = VexorNode.start(fullConfig(one).build());
        VexorNode second = VexorNode.start(fullConfig(other).build())) {
      assertNotEquals(
          first.context().identity().publicKey(), second.context().identity().publicKey());
      started =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> !before.contains(thread))
              .filter(
                  thread ->
                      THREADS.contains(thread.getName())
                          || thread.getName().startsWith("HttpClient")
                          || thread.getName().startsWith("vexor"))
              .toList();
      assertTrue(started.size() >= 2 * THREADS.size());
    }
    for (Thread thread : started) {
      assertTrue(thread.join(Duration.ofSeconds(10)), thread.getName());
    }
  }

  @Test
  void aFailedStartReleasesTheLedger(@TempDir Path ledger) throws Exception {
    try (var taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      NodeConfig config = fullConfig(ledger).serveRepairPort(taken.getLocalPort()).build();
      assertThrows(ConfigException.class, () -> VexorNode.start(config));
    }
    try (VexorNode node = VexorNode.start(fullConfig(ledger).build())) {
      assertEquals(Optional.of("no current block completed yet"), node.notReadyReason());
    }
  }

  @Test
  void aLedgerWithAnotherGenesisHashIsMovedAside(@TempDir Path ledger) throws Exception {
    Optional<Hash> otherGenesis = Optional.of(GenesisHash.of(new byte[1]));
    try (var store =
        ShredStore.open(ledger, StoreOptions.ofBytes(1 << 30), OptionalInt.of(7), otherGenesis)) {
      new BlockShredder(new Ed25519Signer(Keypair.generate())::sign, 7)
          .begin(
              5,
              new BlockComponent.Header(4, Hash.ZERO),
              new byte[32],
              (bytes, offset, length) ->
                  assertDoesNotThrow(() -> store.append(1L << 62, bytes, offset, length)));
    }
    try (var _ = VexorNode.start(config().rpc(rpc.url().toString()).ledger(ledger).build())) {
      assertEquals(OptionalLong.empty(), StoreContent.open(ledger).highestSlot());
      assertEquals(
          OptionalLong.of(5), StoreContent.open(ledger.resolve("other-cluster")).highestSlot());
    }
  }
}
