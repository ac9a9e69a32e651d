package org.vexor.bench.mainnet;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.bench.process.Pause;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.store.StoreContent;

/// The `vexor run` process with its subscriber and ledger: starts, kills, restarts and measures it.
/// Not thread-safe.
final class NodeUnderTest implements AutoCloseable {
  static final Endpoint TVU = Endpoint.loopback(9004);

  /// A public address (RFC 5737) makes the node search for other TVUs before it advertises its own.
  /// The simulator forwards it to [#TVU], like a NAT.
  static final Endpoint PUBLIC_TVU = Endpoint.parse("203.0.113.1:9004");

  private static final Endpoint GRPC = Endpoint.loopback(10_000);
  private static final Endpoint HTTP = Endpoint.loopback(10_001);
  private static final int STOP_TIMEOUT_SECONDS = 30;

  private final ProcessBuilder command;
  private final Path work;
  private final NodeDisk disk;
  private final Path ledger;
  private final Path log;
  private final Chain chain;
  private final Timeline timeline;
  private final Verdict verdict;
  private final StreamCheck stream;
  private final AccountCheck account;
  private final List<Subscriber> subscribers;
  private final ResourceMeter meter;
  private final ReadinessCheck readiness;
  private final DeshredLatency latency;
  private final long firstPid;
  private Process process;
  private boolean killed;
  private boolean restarted;

  NodeUnderTest(
      BenchOptions options, Chain chain, Timeline timeline, Network network, Verdict verdict)
      throws IOException {
    this.chain = chain;
    this.timeline = timeline;
    this.verdict = verdict;
    work = options.work;
    disk = new NodeDisk(work, timeline);
    ledger = disk.directory.resolve("ledger");
    latency = new DeshredLatency(chain, timeline, network, verdict);
    log = options.logDirectory().resolve("node.log");
    stream = new StreamCheck(chain, timeline, verdict);
    account = new AccountCheck(chain, timeline, stream, verdict);
    subscribers =
        List.of(
            new Subscriber(GRPC.toSocketAddress(), stream, verdict),
            new Subscriber(GRPC.toSocketAddress(), account, verdict));
    meter = new ResourceMeter(timeline);
    readiness = new ReadinessCheck(HTTP, timeline, account, verdict);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                options.vexor,
                "run",
                "--entrypoint=" + options.entrypoint(),
                "--rpc=http://" + options.rpc(),
                "--identity=" + writeIdentity(options.work),
                "--contacts=" + disk.directory.resolve("contacts"),
                "--tvu-bind=" + TVU,
                "--public-tvu-address=" + PUBLIC_TVU,
                "--gossip-bind=127.0.0.1:9002",
                "--grpc=" + GRPC,
                "--metrics=" + HTTP,
                "--ledger=" + ledger,
                "--events=" + options.eventsFile(),
                "--status-socket=" + options.work.resolve("status")));
    arguments.addAll(options.nodeArguments);
    Verdict.line("node", String.join(" ", arguments));
    command =
        new ProcessBuilder(arguments)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    command.environment().merge("JDK_JAVA_OPTIONS", " " + Pause.logOption(work), String::concat);
    process = command.start();
    firstPid = process.pid();
  }

  private static Path writeIdentity(Path directory) throws IOException {
    byte[] seed = new byte[Keypair.SEED_LENGTH];
    Arrays.fill(seed, (byte) 1);
    byte[] pair = Arrays.copyOf(seed, seed.length + Pubkey.LENGTH);
    Keypair.fromSeed(seed).publicKey().copyTo(pair, seed.length);
    return Files.writeString(
        Files.createTempFile(directory, "identity", ".json"),
        IntStream.range(0, pair.length)
            .mapToObj(i -> Byte.toUnsignedInt(pair[i]))
            .toList()
            .toString());
  }

  /// Returns false if the node exited by itself.
  boolean poll(EventCheck events) throws IOException, InterruptedException {
    subscribers.forEach(Subscriber::poll);
    if (isReady()) {
      latency.subscribe(GRPC.toSocketAddress());
    }
    disk.poll();
    if (killed && !restarted) {
      if (timeline.nowMs() >= timeline.nodeDown.toMs() && !process.isAlive()) {
        events.nodeKilled();
        process = command.start();
        restarted = true;
      }
      return true;
    }
    if (!process.isAlive()) {
      List<String> lines = Files.readAllLines(log);
      lines.stream()
          .skip(Math.max(0, lines.size() - 10))
          .forEach(line -> Verdict.line("node log", line));
      verdict.fail("node exited", "status " + process.waitFor());
      return false;
    }
    meter.poll(new MeasuredProcess(process.pid()));
    readiness.poll();
    if (!killed && timeline.nowMs() >= timeline.nodeDown.fromMs()) {
      subscribers.forEach(Subscriber::nodeKilled);
      process.destroyForcibly();
      killed = true;
    }
    return true;
  }

  boolean isReady() {
    return subscribers.stream().allMatch(Subscriber::isConnected);
  }

  boolean isComplete() {
    return stream.isComplete() && account.isComplete();
  }

  void stopAndReport(EventCheck events) throws IOException, InterruptedException {
    subscribers.forEach(Subscriber::close);
    readiness.report();
    process.destroy();
    if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      verdict.fail("node did not exit on SIGTERM", STOP_TIMEOUT_SECONDS + " s");
    }
    stream.report();
    account.report();
    latency.report(Pause.read(work, firstPid), Pause.read(work, ProcessHandle.current().pid()));
    checkLedger(events);
    Files.readAllLines(log).stream()
        .filter(line -> line.contains("upgrade Vexor"))
        .forEach(line -> verdict.fail("log: a known format is reported as unknown", line));
    verdict.target("node CPU", "%.2f cores".formatted(meter.cores()), "< 0.5", meter.cores() < 0.5);
    verdict.target(
        "node RSS",
        "%d MB in the steady state, %d MB at its start, %d MB peak"
            .formatted(meter.steadyMb(), meter.firstSteadyMb(), meter.peakMb()),
        "<= 900",
        meter.steadyMb() <= 900);
  }

  /// A block counts if the ledger has each of its data shreds, byte for byte.
  private void checkLedger(EventCheck events) throws IOException {
    StoreContent content = StoreContent.open(ledger);
    long expected = 0;
    long found = 0;
    for (Block block : timeline.checked(chain).values()) {
      if (timeline.isLost(block.slot()) || events.isInGap(block.slot())) {
        continue;
      }
      Set<ByteBuffer> stored = new TreeSet<>();
      content.currentShreds(block.slot()).forEach(shred -> stored.add(ByteBuffer.wrap(shred)));
      expected += block.transactions();
      if (IntStream.range(0, block.dataShreds())
          .mapToObj(block::dataShred)
          .allMatch(stored::contains)) {
        found += block.transactions();
      } else {
        verdict.fail("ledger: block missing or incomplete", block.slot());
      }
    }
    Verdict.line("ledger", "%d of %d finalized transactions".formatted(found, expected));
  }

  @Override
  public void close() {
    subscribers.forEach(Subscriber::close);
    readiness.close();
    latency.close();
    process.destroyForcibly();
  }
}
