package org.vexor.packet.xdp.device;

import java.util.Set;

/// Decides whether every UDP checksum that arrives through AF_XDP can be verified.
///
/// XDP does not get the result of the NIC's checksum verification, so the verification has to be
/// repeated in software. That is not always possible: virtual devices (veth, tap, virtio) deliver
/// valid packets whose checksum has not been computed yet (CHECKSUM_PARTIAL). Such an incomplete
/// checksum is accepted, except from known hardware drivers and in generic mode, where the XDP
/// program passes these packets to the kernel. Any other checksum is always verified.
public final class ChecksumPolicy {
  private static final Set<String> HARDWARE_DRIVERS =
      Set.of(
          "atlantic",
          "bnx2x",
          "bnxt_en",
          "cxgb4",
          "e1000e",
          "ena",
          "gve",
          "i40e",
          "iavf",
          "ice",
          "idpf",
          "igb",
          "igc",
          "ionic",
          "ixgbe",
          "ixgbevf",
          "mlx4_en",
          "mlx5_core",
          "nfp",
          "qede",
          "r8169",
          "sfc",
          "stmmac",
          "tg3");

  private ChecksumPolicy() {}

  /// Returns whether to verify every checksum in the device's current mode.
  public static boolean verifies(String driver, DeviceState device) {
    return verifies(driver) || device.isGeneric();
  }

  /// Returns whether to verify every checksum in any mode, as for known hardware drivers.
  public static boolean verifies(String driver) {
    return HARDWARE_DRIVERS.contains(driver);
  }
}
