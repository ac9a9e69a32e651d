package org.vexor.bench.tvu;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.bench.turbine.SyntheticSlots;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Starts a fresh node for each backend and rate, loads it, and reads its shutdown summary.
@Command(
    name = "bench/tvu",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Load 'vexor run' with valid shreds and junk over a veth pair. Exits with 1 if a block is incomplete or a packet is unaccounted for. Needs root, and 1.2 kB of RAM per valid shred.")
public final class TvuBench implements Callable<Integer> {
  private static final int MAINNET_RATE = 5400;
  private static final int TIMEOUT_SECONDS = 90;

  // Six bisections narrow a factor of 10 to 4 %.
  private static final int SEARCH_RANGE = 10;
  private static final int SEARCH_STEPS = 6;

  /// A cluster sends nothing until gossip has spread the node's address.
  private static final long JOIN_MS = 8000;

  @Option(names = "--backend", split = ",", description = "Backends: af_xdp, io_uring, udp")
  private List<String> backends = List.of("af_xdp");

  @Option(names = "--rate", split = ",", description = "Valid shreds per second, one run each")
  private List<Integer> rates = List.of(MAINNET_RATE);

  @Option(
      names = "--highest",
      description =
          "Find the highest rate at which every block completes, between a tenth of --rate and --rate")
  private boolean findsHighest;

  @Option(names = "--seconds", description = "Duration of the measurement")
  private int seconds = 8;

  @Option(names = "--warm-up", description = "Seconds at mainnet's rate before the measurement")
  private int warmUp = 6;

  @Option(
      names = "--junk",
      description = "Junk packets per second, as far as the sender's core allows")
  private int junk;

  @Option(names = "--addresses", description = "Source addresses of the junk, up to 65000")
  private int addresses = 1;

  @Option(names = "--damage", description = "Kind of junk: ${COMPLETION-CANDIDATES}")
  private Load.Damage damage = Load.Damage.SIGNATURE;

  @Option(names = "--cpus", description = "CPUs of the whole node; the sender has the last CPU")
  private String cpus = "0";

  @Option(names = "--baseline", description = "Launcher of another build, which repeats each run")
  private Optional<Path> baseline = Optional.empty();

  @Option(names = "--namespace", hidden = true, required = true)
  private String namespace = "";

  @Option(names = "--log", description = "File for the node's output")
  private Path log = Path.of(System.getProperty("java.io.tmpdir", "."), "node.log");

  @Parameters(description = "After --: further options of 'vexor run'")
  private List<String> nodeOptions = List.of();

  /// @param rate of the valid shreds that were sent
  private record Result(boolean isComplete, boolean reconciles, double rate, double cores) {}

  /// A bisection for the highest rate at which one build completes every block.
  private static final class Search {
    private final String label;
    private final String launcher;
    private double low;
    private double high;
    private Optional<Result> best = Optional.empty();

    Search(String label, String launcher, int maxRate) {
      this.label = label;
      this.launcher = launcher;
      low = (double) maxRate / SEARCH_RANGE;
      high = maxRate;
    }

    int nextRate() {
      return (int) Math.sqrt(low * high);
    }

    void add(Result result) {
      if (result.isComplete()) {
        low = nextRate();
        best = Optional.of(result);
      } else {
        high = nextRate();
      }
    }
  }

  private TvuBench() {}

  /// See `--help`.
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new TvuBench())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean passed = true;
    try (Arena arena = Arena.ofConfined()) {
      var pool =
          new ShredPool(
              arena, blocks(MAINNET_RATE, warmUp) + blocks(Collections.max(rates), seconds));
      for (String backend : backends) {
        for (int rate : rates) {
          passed &= findsHighest ? search(pool, backend, rate) : compare(pool, backend, rate);
        }
      }
    }
    return passed ? 0 : 1;
  }

  private boolean compare(ShredPool pool, String backend, int rate)
      throws IOException, InterruptedException {
    Result result = run(pool, "./vexor", backend, rate);
    if (baseline.isPresent()) {
      System.out.print("baseline ");
      Result _ = run(pool, baseline.get().toString(), backend, rate);
    }
    return result.isComplete() && result.reconciles();
  }

  private boolean search(ShredPool pool, String backend, int maxRate)
      throws IOException, InterruptedException {
    List<Search> searches = new ArrayList<>(List.of(new Search("", "./vexor", maxRate)));
    baseline.ifPresent(other -> searches.add(new Search("baseline ", other.toString(), maxRate)));
    boolean reconciles = true;
    for (int step = 0; step < SEARCH_STEPS; step++) {
      for (Search search : searches) {
        System.out.print(search.label);
        Result result = run(pool, search.launcher, backend, search.nextRate());
        reconciles &= result.reconciles();
        search.add(result);
      }
    }
    for (Search search : searches) {
      System.out.printf(
          Locale.ROOT,
          "%shighest rate with %s: %.0f shreds/s on %.2f cores%n",
          search.label,
          backend,
          search.best.map(Result::rate).orElse(0.0),
          search.best.map(Result::cores).orElse(0.0));
    }
    return reconciles && searches.getFirst().best.isPresent();
  }

  private Result run(ShredPool pool, String launcher, String backend, int rate)
      throws IOException, InterruptedException {
    Process node = start(launcher, backend);
    try (var load = new Load(pool)) {
      awaitStart(node);
      Thread.sleep(JOIN_MS);
      return measure(node, load, backend, rate);
    } finally {
      node.destroyForcibly();
    }
  }

  private static int blocks(int rate, int duration) {
    return Math.ceilDiv(rate * duration, ShredPool.BLOCK_SHREDS);
  }

  private Process start(String launcher, String backend) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "ip",
                "netns",
                "exec",
                namespace,
                "taskset",
                "-c",
                cpus,
                launcher,
                "run",
                "--backend=" + backend,
                "--tvu-bind=" + Load.TVU,
                "--shred-version=" + SyntheticSlots.SHRED_VERSION,
                "--leader=" + SyntheticSlots.leader().publicKey(),
                "--status-socket=none"));
    command.addAll(nodeOptions);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private void awaitStart(Process node) throws IOException, InterruptedException {
    for (int turn = 0; !Files.readString(log).contains("TVU started"); turn++) {
      if (node.waitFor(100, TimeUnit.MILLISECONDS) || turn > 10 * TIMEOUT_SECONDS) {
        throw new IOException("the node did not start: " + Files.readString(log));
      }
    }
  }

  private Result measure(Process node, Load load, String backend, int rate)
      throws IOException, InterruptedException {
    int first = blocks(MAINNET_RATE, warmUp) * ShredPool.BLOCK_SHREDS;
    int end = first + blocks(rate, seconds) * ShredPool.BLOCK_SHREDS;
    long linkBefore = linkDrops();
    long _ = load.send(0, first, MAINNET_RATE, new Load.Flood(0, 1, damage));
    var process = new MeasuredProcess(node.pid());
    long cpuNs = process.cpuNs();
    long startNs = System.nanoTime();
    long flooded = load.send(first, end, rate, new Load.Flood(junk, addresses, damage));
    double took = (System.nanoTime() - startNs) / 1e9;
    double cores = (process.cpuNs() - cpuNs) / 1e9 / took;
    Thread.sleep(2000); // for the node to drain its buffers
    node.destroy();
    boolean exited = node.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    String output = Files.readString(log);
    long complete = number(output, "blocks complete ");
    long lost = number(output, "lost before that: ") + linkDrops() - linkBefore;
    long unaccounted = end + flooded - number(output, "datagrams ") - lost;
    System.out.printf(
        Locale.ROOT,
        "%s: %.0f valid/s, %.0f junk/s: %d of %d blocks, %.2f cores; sent %d, dropped by the kernel %d, unaccounted %d%n",
        backend,
        (end - first) / took,
        flooded / took,
        complete,
        end / ShredPool.BLOCK_SHREDS,
        cores,
        end + flooded,
        lost,
        unaccounted);
    output
        .lines()
        .filter(line -> line.startsWith("datagrams "))
        .forEach(line -> System.out.println("  " + line));
    return new Result(
        complete == end / ShredPool.BLOCK_SHREDS,
        exited && unaccounted == 0,
        (end - first) / took,
        cores);
  }

  private static long linkDrops() throws IOException {
    return Long.parseLong(
        Files.readString(Path.of("/sys/class/net/v1/statistics/tx_dropped")).strip());
  }

  private static long number(String output, String prefix) {
    Matcher line = Pattern.compile("(?m)^" + prefix + "(\\d+)").matcher(output);
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }
}
