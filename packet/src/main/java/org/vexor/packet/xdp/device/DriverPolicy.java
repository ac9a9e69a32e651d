package org.vexor.packet.xdp.device;

/// What [DeviceMode#AUTO] may do on a driver and kernel, and why.
///
/// Native XDP runs driver code whose bugs can crash the host, so it needs evidence; generic XDP is
/// the same code on every NIC. Zero-copy is never automatic: it has not run on a physical NIC.
///
/// @param nativeMode whether native XDP is used automatically
/// @param multiBuffer whether a program that accepts jumbo frames may be attached natively
/// @param evidence the reason, for operators
public record DriverPolicy(boolean nativeMode, boolean multiBuffer, String evidence) {
  /// The largest MTU that common drivers fit into one 4 KiB XDP buffer; Intel's use 3 KiB of it.
  public static final int SINGLE_BUFFER_MTU = 3000;

  /// The policy on the running kernel.
  public static DriverPolicy of(String driver) {
    return of(driver, System.getProperty("os.version", ""));
  }

  static DriverPolicy of(String driver, String kernel) {
    return switch (driver) {
      case "veth" -> new DriverPolicy(true, true, "covered by Vexor's tests");
      case "virtio_net", "igb" -> new DriverPolicy(true, true, "tested on an emulated NIC");
      case "mlx5_core" ->
          ModePolicy.isAtLeast(kernel, 6, 4) && !ModePolicy.isAtLeast(kernel, 6, 5)
              ? new DriverPolicy(false, true, "Firedancer avoids native XDP on mlx5 with Linux 6.4")
              : new DriverPolicy(true, true, "Firedancer's default on mlx5");
      // Agave works around a multi-buffer bug of this driver.
      case "i40e" ->
          ModePolicy.isAtLeast(kernel, 5, 19)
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
