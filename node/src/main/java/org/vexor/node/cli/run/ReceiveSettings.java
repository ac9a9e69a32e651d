package org.vexor.node.cli.run;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.packet.Subnet;
import org.vexor.runtime.NodeConfig;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.verify.SlotLeaders;

/// The settings that `vexor run` shares with the trial node of `vexor doctor`, so that both accept
/// the same shreds and see the same stakes.
///
/// @param leaders replaces the RPC node's leader schedule
/// @param stakes replaces the RPC node's stakes; in lamports by identity
/// @param allowlist the networks that may send to the TVU; empty if all may
public record ReceiveSettings(
    Optional<SlotLeaders> leaders, Optional<Map<Pubkey, Long>> stakes, List<Subnet> allowlist) {
  /// The settings of a node without any of these options.
  public static final ReceiveSettings DEFAULT =
      new ReceiveSettings(Optional.empty(), Optional.empty(), List.of());

  /// Sets the allowlist of `node`, and replaces its leaders and stakes where they are configured.
  public void applyTo(NodeConfig.Builder node) {
    leaders.ifPresent(node::leaders);
    stakes.ifPresent(node::stakes);
    node.tvuSenders(allowlist);
  }
}
