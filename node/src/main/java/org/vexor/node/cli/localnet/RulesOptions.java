package org.vexor.node.cli.localnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.Fault;
import org.vexor.localnet.LeaderFaults;
import org.vexor.localnet.LocalnetRules;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.settings.ShownDefault;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The consensus, slot duration, repair and fault injection options of `vexor localnet`. Fault
/// times are in seconds from the start of the first slot.
final class RulesOptions {
  private static final long NS_PER_MS = 1_000_000;
  private static final double NS_PER_SECOND = 1e9;
  private static final int TOWER_SLOT_MS = 400;
  private static final int ALPENGLOW_SLOT_MS = 250;
  private static final int MIN_SLOT_MS = 50;
  private static final int MAX_SLOT_MS = 60_000;

  /// The syntax `NODES[@FROM[-TO]]` of `--cut-off` and `--fork`, with times in seconds: `6,7`,
  /// `6,7@5` or `6,7@5-15`. `--fork` does not accept `TO`.
  private static final Pattern PARTITION_PATTERN =
      Pattern.compile("(\\d+(?:,\\d+)*)(?:@(\\d+(?:\\.\\d+)?)(?:-(\\d+(?:\\.\\d+)?))?)?");

  @Option(
      names = "--consensus",
      paramLabel = "KIND",
      defaultValue = "alpenglow",
      description = "Consensus protocol: alpenglow or tower (default ${DEFAULT-VALUE})")
  private String consensus = "alpenglow";

  @ShownDefault("250")
  @Option(
      names = "--slot-ms",
      paramLabel = "MS",
      description =
          "Slot duration in milliseconds, 50 to 60000 (default 250, or 400 with --consensus tower)")
  private @Nullable Integer slotMs;

  @Option(
      names = "--repair",
      description =
          "Validators request missing shreds from each other (Alpenglow only); implied by --kill-leader, --cut-off and --fork")
  private boolean repairEnabled;

  @Option(
      names = "--kill-leader",
      paramLabel = "SECONDS",
      description = "Permanently disconnect the validator that is leader after this many seconds")
  private List<Double> killLeaderAtSeconds = List.of();

  @Option(
      names = "--cut-off",
      paramLabel = "NODES[@FROM[-TO]]",
      description =
          "Partition NODES (numbered from 1) from the other validators from second FROM to TO, as in 6,7@5-15. FROM defaults to 0; without TO, the partition never ends")
  private List<String> cutOffArguments = List.of();

  @Option(
      names = "--fork",
      paramLabel = "NODE[@FROM]",
      description =
          "Isolate NODE during its first leader window after second FROM (0 if omitted), so that its blocks form an abandoned fork. Choose node 1 for RPC clients to see it")
  private List<String> forkArguments = List.of();

  @Option(
      names = "--abort-every",
      paramLabel = "WINDOWS",
      description = "Abort the last block of one in WINDOWS leader windows (default 0: never)")
  private int abortEvery;

  @Option(
      names = "--update-parent-every",
      paramLabel = "WINDOWS",
      description =
          "Change the parent of the first block of one in WINDOWS leader windows, as in fast leader handover (default 0: never)")
  private int updateParentEvery;

  /// Returns the slot duration in nanoseconds: `--slot-ms`, or the default of the consensus
  /// protocol.
  long slotNs() throws ConfigException {
    int ms =
        slotMs == null
            ? consensus() == Consensus.TOWER ? TOWER_SLOT_MS : ALPENGLOW_SLOT_MS
            : slotMs;
    if (ms < MIN_SLOT_MS || ms > MAX_SLOT_MS) {
      throw new ConfigException(
          "--slot-ms %d is out of range: must be %d to %d".formatted(ms, MIN_SLOT_MS, MAX_SLOT_MS));
    }
    return ms * NS_PER_MS;
  }

  private Consensus consensus() throws ConfigException {
    return BackendOptions.parseChoice(
        "--consensus", consensus, Consensus.values(), kind -> kind.name().toLowerCase(Locale.ROOT));
  }

  /// Returns the localnet rules that the options select. Transactions are always executed against
  /// accounts. With Alpenglow, shreds propagate through the turbine tree; with Tower, the leader
  /// sends them to every node.
  ///
  /// @param nodeCount the number of validators
  LocalnetRules rules(int nodeCount) throws ConfigException {
    List<Fault> faults = new ArrayList<>();
    for (double atSeconds : killLeaderAtSeconds) {
      faults.add(new Fault.LeaderKilled((long) (atSeconds * NS_PER_SECOND)));
    }
    for (String text : cutOffArguments) {
      faults.add(parsePartition("--cut-off", "6,7@5-15", text, nodeCount));
    }
    for (String text : forkArguments) {
      Fault.CutOff partition = parsePartition("--fork", "2@5", text, nodeCount);
      if (text.contains("-")) {
        throw new ConfigException(
            "--fork "
                + text
                + " has an end time, but a fork lasts one leader window; remove the end time, or use --cut-off");
      }
      partition.nodes().forEach(node -> faults.add(new Fault.Forked(node, partition.fromNs())));
    }
    if (!faults.isEmpty() && consensus() == Consensus.TOWER) {
      throw new ConfigException("--kill-leader, --cut-off and --fork need --consensus alpenglow");
    }
    LocalnetRules rules =
        LocalnetRules.DEFAULT
            .withConsensus(consensus())
            .withAccounts()
            .withFaults(faults)
            .withLeaderFaults(leaderFaults());
    if (consensus() == Consensus.TOWER) {
      if (repairEnabled) {
        throw new ConfigException("--repair needs --consensus alpenglow");
      }
      return rules;
    }
    // withRepair() also enables the turbine tree. If the rules contain a fault, the validators use
    // repair even without withRepair().
    return repairEnabled ? rules.withRepair() : rules.withTree();
  }

  private LeaderFaults leaderFaults() throws ConfigException {
    if (abortEvery < 0 || updateParentEvery < 0) {
      throw new ConfigException("--abort-every and --update-parent-every must be 0 or more");
    }
    var faults = new LeaderFaults(abortEvery, updateParentEvery);
    if (!faults.equals(LeaderFaults.NONE) && consensus() == Consensus.TOWER) {
      throw new ConfigException(
          "--abort-every and --update-parent-every need --consensus alpenglow");
    }
    return faults;
  }

  /// Parses a value that matches [#PARTITION_PATTERN], and converts its 1-based node numbers to
  /// 0-based indexes.
  ///
  /// @param option the option's name, for error messages
  /// @param example a valid value, for error messages
  private static Fault.CutOff parsePartition(
      String option, String example, String text, int nodeCount) throws ConfigException {
    Matcher matcher = PARTITION_PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new ConfigException(option + " " + text + " is not of the form " + example);
    }
    // A number with more than three digits could overflow, so it is mapped to an index that is out
    // of range.
    Set<Integer> nodeIndexes =
        Arrays.stream(matcher.group(1).split(","))
            .map(number -> number.length() > 3 ? nodeCount : Integer.parseInt(number) - 1)
            .collect(Collectors.toSet());
    if (nodeIndexes.stream().anyMatch(index -> index < 0 || index >= nodeCount)) {
      throw new ConfigException(
          option + " " + text + " is out of range: nodes are numbered 1 to " + nodeCount);
    }
    double fromSeconds = matcher.group(2) == null ? 0 : Double.parseDouble(matcher.group(2));
    double untilSeconds =
        matcher.group(3) == null ? Double.MAX_VALUE : Double.parseDouble(matcher.group(3));
    return new Fault.CutOff(
        nodeIndexes, (long) (fromSeconds * NS_PER_SECOND), (long) (untilSeconds * NS_PER_SECOND));
  }
}
