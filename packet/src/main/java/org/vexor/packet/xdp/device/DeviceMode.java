package org.vexor.packet.xdp.device;

import java.util.Locale;
import org.apiguardian.api.API;

/// The XDP mode of an interface. After `AUTO`, the modes are in order of increasing cost per
/// packet.
@API(status = API.Status.STABLE)
public enum DeviceMode {
  /// Native or generic mode, as [DriverPolicy] decides for the driver and kernel. If the backend is
  /// selected automatically too, sockets take the place of generic mode.
  AUTO,
  /// Native mode in which the NIC writes directly into the AF_XDP packet memory (UMEM). Requires
  /// driver support.
  ZERO_COPY,
  /// The XDP program runs in the driver, before a socket buffer is allocated. Packets are copied
  /// once.
  NATIVE,
  /// The XDP program runs on a socket buffer. This works with every driver, at the cost of another
  /// copy, and of GRO for all traffic of the interface.
  GENERIC;

  /// Returns the name used in configuration: `auto`, `zero-copy`, `native` or `generic`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
