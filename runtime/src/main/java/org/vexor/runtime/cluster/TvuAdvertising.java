package org.vexor.runtime.cluster;

import java.util.Optional;
import org.vexor.gossip.node.GossipNode;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.NodeLog;

/// Runs the [SharedAddressCheck] on a node's peers, logs a neighbor, and keeps the [TvuRecord] up
/// to date. Not thread-safe, except for [#trouble].
final class TvuAdvertising implements AutoCloseable {
  private final boolean sharesAddress;
  private final GossipNode node;
  private final TvuRecord tvuRecord;
  private final NodeLog log;
  private final SharedAddressCheck check;
  private boolean isRecordEnabled;

  /// Whether the neighbor at the last update was stopped; empty without a neighbor.
  private Optional<Boolean> neighborState = Optional.empty();

  TvuAdvertising(JoinPlan plan, GossipNode node, TvuRecord tvuRecord, NodeLog log) {
    sharesAddress = plan.sharesAddress();
    this.node = node;
    this.tvuRecord = tvuRecord;
    this.log = log;
    // The start time follows corrections of the wall clock, which can expose the record as stale.
    check =
        new SharedAddressCheck(
            plan.identity().publicKey(),
            node::startUnixMs,
            tvu -> tvuRecord.wasAlone(tvu, node.startUnixMs()));
  }

  void enableRecord() {
    isRecordEnabled = true;
  }

  /// Returns whether to advertise `tvu`.
  ///
  /// @param mayHaveStake whether turbine could prefer this node to a staked validator, so that it
  ///   must always search first
  /// @param isGossipHealthy false if a neighbor could go unnoticed, or the wall clock is wrong
  boolean update(Endpoint tvu, boolean mayHaveStake, boolean isGossipHealthy, long nowNs) {
    node.unverifiedContacts().watch(tvu);
    boolean mayAdvertise =
        check.update(tvu, node.contacts(), node.unverifiedContacts().snapshot(), nowNs);
    Optional<Boolean> state = check.neighbor().map(SharedAddressCheck.Neighbor::isStopped);
    if (!state.equals(neighborState)) {
      neighborState = state;
      trouble().ifPresent(trouble -> log.warn(trouble.reason() + "; " + trouble.action()));
    }
    // Write no record soon after seeing a neighbor: an outage also removes it from the table.
    if (state.isPresent() || (check.isAlone() && !isGossipHealthy)) {
      tvuRecord.postpone(nowNs);
    }
    if (!check.isAlone() || mayHaveStake) {
      tvuRecord.revoke();
    } else if (isRecordEnabled) {
      tvuRecord.confirm(tvu, nowNs);
    }
    return mayAdvertise || sharesAddress;
  }

  /// Describes the neighbor, if there is one.
  Optional<Problem> trouble() {
    return check.neighbor().map(neighbor -> neighbor.describe(sharesAddress));
  }

  @Override
  public void close() {
    tvuRecord.close();
  }
}
