package org.vexor.tpu.leader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Epochs;
import org.vexor.solana.cluster.LeaderSchedule;
import org.vexor.solana.cluster.LeaderScheduleJson;
import org.vexor.solana.cluster.StakedLeader;
import org.vexor.solana.rpc.ClusterRpc;

/// A source of leader schedules. May block.
@FunctionalInterface
@API(status = API.Status.MAINTAINED)
public interface ScheduleSource {
  /// The schedule of an epoch.
  ///
  /// @return empty if the source does not have it
  /// @throws IOException if the source cannot be read
  Optional<LeaderSchedule> schedule(long epoch) throws IOException;

  /// Returns a source that fetches schedules with the RPC method `getLeaderSchedule`.
  static ScheduleSource rpc(ClusterRpc rpc, Epochs epochs) {
    return epoch -> rpc.leaderSchedule(epochs.firstSlot(epoch), epochs);
  }

  /// Returns a source that computes schedules from each epoch's stakes, as validators do.
  static ScheduleSource stakes(StakesOfEpoch stakes, Epochs epochs) {
    return epoch -> {
      List<StakedLeader> stakedLeaders = stakes.stakes(epoch);
      return stakedLeaders.stream().allMatch(leader -> leader.lamports() == 0)
          ? Optional.empty()
          : Optional.of(
              LeaderSchedule.compute(
                  epoch,
                  stakedLeaders,
                  epochs.firstSlot(epoch),
                  Math.toIntExact(epochs.slots(epoch))));
    };
  }

  /// Returns a source that reads the schedule of `fileEpoch` from a file, and has no schedule for
  /// any other epoch. See [LeaderScheduleJson] for the format.
  static ScheduleSource file(Path file, long fileEpoch, Epochs epochs) {
    return epoch ->
        epoch == fileEpoch
            ? Optional.of(
                LeaderScheduleJson.read(
                    file, epochs.firstSlot(epoch), Math.toIntExact(epochs.slots(epoch))))
            : Optional.empty();
  }

  /// The stake distribution that determines a leader schedule.
  @FunctionalInterface
  interface StakesOfEpoch {
    /// The stakes for an epoch; empty if they are unknown.
    List<StakedLeader> stakes(long epoch) throws IOException;
  }
}
