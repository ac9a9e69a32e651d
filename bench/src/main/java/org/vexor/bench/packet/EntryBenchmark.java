package org.vexor.bench.packet;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.UdpPort;

/// Compares the convenience class [UdpPort] with direct use of its engine and port, on datagrams
/// that a port sends to itself over loopback.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class EntryBenchmark {
  private static final int BATCH = 64;
  private static final long TIMEOUT_NS = 1_000_000;

  private final byte[] payload = new byte[200];
  private long received;
  private final UdpPort udp = UdpPort.open("127.0.0.1:0", (_, _) -> received++);
  private final Endpoint local = udp.port().localEndpoint();

  /// Closes the port.
  @TearDown
  public void close() {
    udp.close();
  }

  /// Through [UdpPort].
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void udpPort() {
    long expected = received + BATCH;
    for (int i = 0; i < BATCH; i++) {
      require(udp.send(payload, local));
    }
    while (received < expected) {
      var _ = udp.poll(TIMEOUT_NS);
    }
  }

  /// Through the engine and the port.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void direct() {
    PacketPort port = udp.port();
    PacketEngine engine = udp.engine();
    MemorySegment segment = MemorySegment.ofArray(payload);
    long expected = received + BATCH;
    for (int i = 0; i < BATCH; i++) {
      require(port.send(segment, 0, payload.length, local));
    }
    while (received < expected) {
      if (engine.doWork() == 0) {
        engine.await(TIMEOUT_NS);
      }
    }
  }

  private static void require(boolean sent) {
    if (!sent) {
      throw new IllegalStateException("the send queue cannot hold " + BATCH + " datagrams");
    }
  }
}
