package org.vexor.node.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderScheduleJson;
import org.vexor.turbine.verify.SlotLeaders;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/// The options that set the slot leaders explicitly: a single leader or a leader schedule file.
public final class LeaderOptions implements Validated, OptionEffects.Conditional {
  /// The number of slots in an epoch on the public clusters.
  private static final int EPOCH_SLOTS = 432_000;

  /// The two mutually exclusive ways to specify the leaders.
  static final class Leaders {
    @Option(
        names = "--leader",
        paramLabel = "PUBKEY",
        description =
            "Identity public key of the validator that leads every slot; an alternative to --leader-schedule")
    private @Nullable String leaderPubkey;

    @Option(
        names = "--leader-schedule",
        paramLabel = "FILE",
        description =
            "Leader schedule: JSON from getLeaderSchedule or 'solana leader-schedule --output json'")
    private @Nullable Path scheduleFile;
  }

  @ArgGroup(exclusive = true)
  private @Nullable Leaders leaders;

  @Option(
      names = "--epoch-start",
      paramLabel = "SLOT",
      description =
          "First slot of the epoch of --leader-schedule (default: the lowest absolute slot in the file, or 0 if the file has only slot indexes)")
  private @Nullable Long epochStartSlot;

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(
        effects.isSet("--leader-schedule"), "without --leader-schedule", "--epoch-start");
  }

  /// Whether `--leader` or `--leader-schedule` is set.
  public boolean isSet() {
    return leaders != null;
  }

  /// Returns the leaders that `--leader` or `--leader-schedule` specifies, or empty if neither is
  /// set.
  public Optional<SlotLeaders> slotLeaders() throws ConfigException {
    if (leaders == null) {
      return Optional.empty();
    }
    String leader = leaders.leaderPubkey;
    if (leader != null) {
      Pubkey key = ConfigException.parse("--leader", () -> Pubkey.fromBase58(leader));
      return Optional.of(SlotLeaders.always(key));
    }
    return Optional.of(
        readSchedule(leaders.scheduleFile == null ? Path.of("") : leaders.scheduleFile));
  }

  private SlotLeaders readSchedule(Path file) throws ConfigException {
    try {
      return SlotLeaders.of(
          epochStartSlot == null
              ? LeaderScheduleJson.read(file, EPOCH_SLOTS)
              : LeaderScheduleJson.read(file, epochStartSlot, EPOCH_SLOTS));
    } catch (IOException e) {
      throw new ConfigException(
          "--leader-schedule " + file + " cannot be read: " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--leader-schedule: " + e.getMessage(), e);
    }
  }

  @Override
  public List<?> validate() throws ConfigException {
    return List.of(slotLeaders());
  }
}
