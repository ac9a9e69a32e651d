package org.vexor.bench.packet;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.ModeratedWait;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;

/// Runs a packet engine on the job of a C peer: receive and count, send, or echo.
public final class PacketPeer {
  private static final long AWAIT_NS = 100_000_000L;
  private static final int RECEIVE_BUFFER_BYTES = 8 << 20;

  /// How long to keep receiving after the warm-up command has exited.
  private static final long SETTLE_NS = 50_000_000L;

  private static final long SEND_WARM_UP_NS = 5_000_000_000L;

  private final PeerOptions options;
  private final PacketEngine engine;
  private final PrintStream out;
  private final ModeratedWait wait;
  private final Tally tally = new Tally();
  private volatile boolean stopped;

  private PacketPeer(PeerOptions options, PacketEngine engine, PrintStream out) {
    this.options = options;
    this.engine = engine;
    this.out = out;
    wait = new ModeratedWait(engine);
  }

  /// Runs until SIGTERM or `--seconds`.
  ///
  /// @param arguments see [PeerOptions#USAGE]
  public static void main(String... arguments) {
    var out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    try {
      PeerOptions options = PeerOptions.parse(arguments);
      try (PacketEngine engine = PeerEngine.open(options)) {
        new PacketPeer(options, engine, out).run();
      }
    } catch (PortException | IllegalArgumentException e) {
      out.println("{\"error\":\"" + String.valueOf(e.getMessage()).replace('"', '\'') + "\"}");
      System.exit(2);
    }
  }

  private void run() {
    Thread job = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(job)));
    switch (options.job()) {
      case RX -> receive((_, datagram) -> tally.add(datagram));
      case ECHO -> receive(this::echo);
      case TX -> send();
    }
  }

  private void stop(Thread job) {
    stopped = true;
    engine.wakeup();
    try {
      // The JVM exits when this hook returns, so wait for the totals to be printed.
      job.join(2_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private PacketPort open(DatagramHandler handler) {
    int buffer = options.number("receive-buffer", RECEIVE_BUFFER_BYTES);
    return engine.open(PortOptions.bind(options.bind()).withReceiveBufferBytes(buffer), handler);
  }

  private void echo(PacketPort port, Datagram datagram) {
    tally.add(datagram);
    int length = datagram.length();
    long at = port.reserve(length);
    if (at >= 0) {
      MemorySegment.copy(datagram.segment(), datagram.offset(), port.sendSegment(), at, length);
      port.commit(length, datagram.sourceHigh(), datagram.sourceLow(), datagram.sourcePort());
    }
  }

  private void receive(DatagramHandler handler) {
    PacketPort port = open(handler);
    if (options.skipsChecksums()) {
      port.skipChecksums();
    }
    warmUp();
    var meter = new PeerMeter(options.job().name(), out, () -> tally.json() + drops());
    tally.reset();
    meter.start(options.seconds());
    while (!stopped && meter.tick()) {
      serve(meter);
    }
    meter.total();
  }

  /// One duty cycle. The warm-up runs the same method, so that the measurement finds it compiled.
  private void serve(PeerMeter meter) {
    int work = engine.doWork();
    if (work > 0) {
      meter.update(tally.packets(), tally.bytes());
    }
    if (options.sleeps()) {
      wait.idle(work, AWAIT_NS);
    }
  }

  private void warmUp() {
    String command = options.text("warm-up", "");
    if (command.isEmpty()) {
      return;
    }
    try {
      Process process =
          new ProcessBuilder("bash", "-c", command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      var unused = new PeerMeter("warm-up", out, () -> "");
      while (process.isAlive() && !stopped) {
        serve(unused);
      }
      long until = System.nanoTime() + SETTLE_NS;
      while (System.nanoTime() - until < 0) {
        serve(unused);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the warm-up command: " + command, e);
    }
  }

  private String drops() {
    return ",\"drops\":\"" + engine.counters().drops() + '"';
  }

  private void send() {
    PacketPort port = open((_, datagram) -> tally.add(datagram));
    var sender = new Sender(port, options);
    long warmUpEndNs = System.nanoTime() + SEND_WARM_UP_NS;
    while (System.nanoTime() - warmUpEndNs < 0) {
      sender.fill(System.nanoTime());
      int _ = engine.doWork();
    }
    long before = port.counters().sent();
    long bytesBefore = port.counters().sentBytes();
    var meter = new PeerMeter("tx", out, this::drops);
    meter.start(options.seconds());
    while (!stopped && meter.tick()) {
      sender.fill(System.nanoTime());
      if (engine.doWork() > 0) {
        meter.update(port.counters().sent() - before, port.counters().sentBytes() - bytesBefore);
      }
    }
    meter.total();
  }

  /// Queues numbered datagrams at the requested rate.
  private static final class Sender {
    private final PacketPort port;
    private final Endpoint to;
    private final int lengthBytes;
    private final double packetsPerNs;
    private final int batch;
    private final long startNs = System.nanoTime();
    private long sequence;

    Sender(PacketPort port, PeerOptions options) {
      this.port = port;
      to = options.to();
      lengthBytes = options.number("payload", 22);
      packetsPerNs = options.number("rate", 0) / 1e9;
      batch = options.number("batch", 64);
    }

    void fill(long nowNs) {
      long due = packetsPerNs > 0 ? (long) ((nowNs - startNs) * packetsPerNs) - sequence : batch;
      for (long left = Math.min(due, batch); left > 0; left--) {
        long at = port.reserve(lengthBytes);
        if (at < 0) {
          return;
        }
        MemorySegment segment = port.sendSegment();
        segment.set(Tally.SEQUENCE, at, sequence++);
        segment.set(Tally.SEQUENCE, at + 8, nowNs);
        port.commit(lengthBytes, to.high(), to.low(), to.port());
      }
    }
  }
}
