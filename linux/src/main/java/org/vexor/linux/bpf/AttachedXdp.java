package org.vexor.linux.bpf;

import java.util.Optional;
import org.vexor.linux.netlink.Link;

/// The XDP program attached to an interface, by any process.
///
/// @param mode [XdpMode#NATIVE] or [XdpMode#GENERIC]; offloaded and multi-mode attachments are
///   reported as native
/// @param programId the kernel's program id
public record AttachedXdp(XdpMode mode, int programId) {
  private static final int XDP_ATTACHED_NONE = 0;
  private static final int XDP_ATTACHED_SKB = 2;

  /// Queries an interface in the calling thread's network namespace. Needs no privileges.
  ///
  /// @throws org.vexor.linux.KernelException ENODEV if the interface does not exist
  public static Optional<AttachedXdp> query(int interfaceIndex) {
    Link link = Link.of(interfaceIndex);
    return switch (link.xdpMode()) {
      case XDP_ATTACHED_NONE -> Optional.empty();
      case XDP_ATTACHED_SKB -> Optional.of(new AttachedXdp(XdpMode.GENERIC, link.xdpProgramId()));
      default -> Optional.of(new AttachedXdp(XdpMode.NATIVE, link.xdpProgramId()));
    };
  }
}
