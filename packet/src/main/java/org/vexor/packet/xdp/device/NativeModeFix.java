package org.vexor.packet.xdp.device;

import org.vexor.base.text.ShellWord;

/// The configuration changes that let a driver run native XDP, from its `ndo_bpf` function.
public final class NativeModeFix {
  private NativeModeFix() {}

  /// Returns the fix for a driver that rejects native mode or does not offer it, or an empty string
  /// if none is known.
  public static String of(String driver, String interfaceName) {
    String name = ShellWord.quoteIfNeeded(interfaceName);
    return switch (driver) {
      // ena_xdp_set, gve_xdp_set: native mode needs a transmit queue for each receive queue.
      // gve has no combined channels.
      case "ena", "gve" ->
          "use half of the channels that 'ethtool -l %s' allows: ethtool -L %s %s"
              .formatted(name, name, driver.equals("gve") ? "rx N tx N" : "combined N");
      // ixgbe_xdp_setup, ice_xdp_setup_prog, bnxt_xdp_set: native mode needs an extra queue per
      // CPU.
      case "ixgbe", "ice", "bnxt_en" ->
          "use fewer channels: ethtool -L %s combined N".formatted(name);
      // mlx5e_xdp_allowed: native mode needs LRO and hardware GRO to be off.
      case "mlx5_core" -> "ethtool -K " + name + " lro off rx-gro-hw off";
      // veth_xdp_set: native mode needs a receive queue for each transmit queue of the peer.
      case "veth" -> "reduce the peer's transmit queues: ethtool -L PEER tx 1";
      default -> "";
    };
  }
}
