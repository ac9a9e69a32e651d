package org.vexor.packet.xdp.link;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.PortException;

/// Keeps the last working member of a bond from being reset.
public final class BondMembers {
  private BondMembers() {}

  /// Returns why a member of a bond gets no XDP, if a reset would take a redundant bond down.
  public static Optional<PortException> whySpared(String name) {
    try {
      NetworkSnapshot network = NetworkReader.readOnce();
      Link member = network.link(name).orElse(null);
      if (member == null || member.xdpProgramId() != 0 || !LinkState.isWorking(member)) {
        return Optional.empty();
      }
      List<Link> all =
          network.links().stream().filter(each -> each.master() == member.master()).toList();
      return all.size() > 1 && all.stream().filter(LinkState::isWorking).count() == 1
          ? Optional.of(
              new PortException(
                  name + " is spared as the only working member at the start",
                  "restore another member, and restart"))
          : Optional.empty();
    } catch (KernelException e) {
      return Optional.of(PortException.of("AF_XDP on " + name, e));
    }
  }
}
