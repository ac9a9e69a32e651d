package org.vexor.packet.xdp.device;

import java.util.Optional;

/// The XDP features that [DeviceMode#AUTO] may use with a given driver and kernel, and the reason.
///
/// Native XDP runs driver code whose bugs can crash the host, so it is used only where there is
/// evidence that it works. Generic XDP runs the same kernel code on every NIC, but slows the host's
/// other traffic. Zero-copy is never selected automatically, because Vexor has not been tested with
/// it on a physical NIC.
///
/// @param nativeMode whether AF_XDP prefers native XDP; see also [#whyOnRequest]
/// @param multiBuffer whether a program that accepts jumbo frames may be attached in native mode
/// @param evidence the reason for this policy, for operators
public record DriverPolicy(boolean nativeMode, boolean multiBuffer, String evidence) {
  /// The largest MTU that common drivers fit into one 4 KiB XDP buffer. Intel's drivers use only 3
  /// KiB of such a buffer.
  public static final int SINGLE_BUFFER_MTU = 3000;

  /// Returns the policy for a driver on the running kernel.
  public static DriverPolicy of(String driver) {
    return of(driver, System.getProperty("os.version", ""));
  }

  /// Returns what native mode costs the host's other traffic with a driver, if that is known.
  public static Optional<String> cost(String driver) {
    return switch (driver) {
      // igb_xdp_setup, ixgbe_xdp_setup, igc_xdp_set_prog
      case "igb", "ixgbe", "igc" ->
          Optional.of("native XDP on " + driver + " takes the link down at every start and stop");
      // virtnet_clear_guest_offloads, veth_xdp_set
      case "virtio_net", "veth" ->
          Optional.of(
              "native XDP on "
                  + driver
                  + " turns offloads off, so all incoming TCP traffic takes more CPU");
      default -> Optional.empty();
    };
  }

  /// Returns why a driver gets native mode only if AF_XDP is requested, although that mode works.
  /// The cost on veth is accepted, since it affects only the node's own container.
  public static Optional<String> whyOnRequest(String driver) {
    return cost(driver).filter(_ -> of(driver).nativeMode() && !driver.equals("veth"));
  }

  static DriverPolicy of(String driver, String kernelVersion) {
    return switch (driver) {
      case "veth" -> new DriverPolicy(true, true, "covered by Vexor's tests");
      case "virtio_net", "igb" -> new DriverPolicy(true, true, "tested on an emulated NIC");
      // With jumbo frames even the headers are in fragments, where the program cannot read them
      // (mlx5e_skb_from_cqe_mpwrq_nonlinear).
      case "mlx5_core" ->
          ModePolicy.isAtLeast(kernelVersion, 6, 4) && !ModePolicy.isAtLeast(kernelVersion, 6, 5)
              ? new DriverPolicy(
                  false, false, "Firedancer avoids native XDP on mlx5 with Linux 6.4")
              : new DriverPolicy(true, false, "Firedancer's default on mlx5");
      // Multi-buffer stays off, because this driver has a multi-buffer bug that Agave also works
      // around.
      case "i40e" ->
          ModePolicy.isAtLeast(kernelVersion, 5, 19)
              ? new DriverPolicy(true, false, "Firedancer's default on i40e")
              : new DriverPolicy(
                  false, false, "Firedancer avoids native XDP on i40e before Linux 5.19");
      case "ice" ->
          new DriverPolicy(
              false,
              true,
              "Firedancer withdrew native XDP on ice, where zero-copy corrupted kernel memory");
      default ->
          new DriverPolicy(
              false,
              true,
              "native XDP is untested on " + (driver.isEmpty() ? "this driver" : driver));
    };
  }
}
