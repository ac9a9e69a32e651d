package org.vexor.tpu.landing;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderProblem;

/// The cluster state that the owner of a [SendDriver] supplies. All components must be thread-safe.
///
/// @param clockNs a monotonic time source
/// @param leaders returns the leader of a slot; must not block
/// @param gossip leader addresses, which take precedence over the RPC node's
/// @param newestShredSlot the highest slot of a verified shred; negative if there is none
/// @param receivesBlocks whether the owner calls [SendDriver#complete]
/// @param rpc the RPC node. Without one, every outcome is unknown, and a transaction is resent
///   until the received blocks have built on it or 150 blocks have passed. Without blocks either,
///   it is sent once.
/// @param targets the nodes to send to instead of the planned leaders
public record ClusterSources(
    LongSupplier clockNs,
    LongFunction<Optional<Pubkey>> leaders,
    LeaderContacts gossip,
    LongSupplier newestShredSlot,
    boolean receivesBlocks,
    Optional<Rpc> rpc,
    Optional<LeaderSource> targets) {
  /// What [SendDriver#pollRpc] needs.
  ///
  /// @param node an RPC node that executes transactions; the owner closes its client
  /// @param periodicTask makes the owner's own requests in each RPC cycle, once the slot has been
  ///   polled, and adds its current problems to the list
  /// @param log receives a message when a problem begins and when it is resolved
  public record Rpc(
      ClusterRpc node,
      Epochs epochs,
      Consumer<List<LeaderProblem>> periodicTask,
      Consumer<String> log) {}
}
