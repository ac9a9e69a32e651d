package org.vexor.packet.select;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.OptionName;
import org.vexor.packet.PortException;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.probe.DeviceProbe;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.device.DriverPolicy;
import org.vexor.packet.xdp.firewall.Firewall;
import org.vexor.packet.xdp.link.ProcessGuard;

/// The devices to which a selection attaches XDP: the chosen interface or, in native mode, the
/// members of a bond. A program on the bond itself cannot redirect to a socket in that mode.
///
/// @param reason why the interface was chosen
record XdpTarget(Link link, String reason, List<DeviceFacts> devices, DeviceMode mode) {
  /// Firedancer's default for bonds is mlx5, and veth is covered by Vexor's tests.
  private static final Set<String> DEFAULT_MEMBER_DRIVERS = Set.of("mlx5_core", "veth");

  /// Finds the target in the calling thread's network namespace.
  ///
  /// @throws PortException if no interface can be chosen
  static XdpTarget of(Selection selection) {
    ProcessGuard.awaitEarlierResets(selection.bind().isIpv4());
    NetworkSnapshot network = NetworkReader.readOnce();
    return switch (choose(selection, network)) {
      case InterfaceChoice.None none -> throw new PortException(none.outcome(), none.remedy());
      case InterfaceChoice.Chosen(Link link, String reason) ->
          of(selection, link, reason, network.links());
    };
  }

  private static XdpTarget of(Selection selection, Link link, String reason, List<Link> links) {
    HostFiles files = HostEnvironment.here().files();
    DeviceMode mode = isAutomatic(selection) ? DeviceMode.NATIVE : selection.xdpMode();
    if (link.kind().equals("bond")
        && link.master() == 0
        && link.xdpProgramId() == 0
        && mode != DeviceMode.GENERIC) {
      List<DeviceFacts> members =
          links.stream()
              .filter(member -> member.master() == link.index())
              .map(member -> DeviceFacts.read(member, files))
              .toList();
      var bond =
          new XdpTarget(link, reason, members, mode == DeviceMode.AUTO ? DeviceMode.NATIVE : mode);
      if (!members.isEmpty() && (mode != DeviceMode.AUTO || bond.whyOnRequest().isEmpty())) {
        return bond;
      }
    }
    return new XdpTarget(link, reason, List.of(DeviceFacts.read(link, files)), mode);
  }

  /// Whether the packets arrive on an interface without Ethernet headers, such as a VPN's.
  static boolean lacksEthernet(Selection selection) {
    return choose(selection, NetworkReader.readOnce()) instanceof InterfaceChoice.None none
        && none.lacksEthernet();
  }

  private static InterfaceChoice choose(Selection selection, NetworkSnapshot network) {
    return InterfaceChoice.of(network, selection.bind(), selection.networkInterface());
  }

  /// Whether nothing requests AF_XDP, which rules out generic mode.
  static boolean isAutomatic(Selection selection) {
    return selection.preference() == BackendPreference.AUTO
        && selection.xdpMode() == DeviceMode.AUTO;
  }

  /// Whether the devices are the members of a bond.
  boolean isBond() {
    return devices.getFirst().link().index() != link.index();
  }

  /// Returns why the host's firewall rules out AF_XDP, unless the selection requests it.
  Optional<PortException> firewallRefusal(Selection selection) {
    return isAutomatic(selection)
        ? Firewall.read().refusal(NetworkReader.readOnce(), link, selection.bind())
        : Optional.empty();
  }

  /// Returns why native mode is not the default here, and how to opt in.
  Optional<PortException> whyOnRequest() {
    return devices.stream().flatMap(device -> whyOnRequest(device).stream()).findFirst();
  }

  private Optional<PortException> whyOnRequest(DeviceFacts device) {
    String driver = device.driverName();
    if (isBond() && !DEFAULT_MEMBER_DRIVERS.contains(driver)) {
      return Optional.of(
          new PortException(
              "native XDP is untested on a bond of %s (%s)".formatted(driver, device.link().name()),
              orGenericMode(
                  "try " + OptionName.XDP_MODE_NATIVE + ", with console access to the host")));
    }
    return new DeviceProbe(HostEnvironment.here().root())
        .automaticMode(device)
        .obstacle()
        .map(obstacle -> new PortException(obstacle.reason(), orGenericMode(obstacle.remedy())))
        .or(
            () ->
                DriverPolicy.whyOnRequest(driver)
                    .map(
                        cost ->
                            new PortException(cost, "opt in with " + OptionName.BACKEND_AF_XDP)));
  }

  static String orGenericMode(String remedy) {
    return (remedy.isEmpty() ? "" : remedy + "; or ")
        + "opt in to generic XDP with "
        + OptionName.BACKEND_AF_XDP
        + ", which slows the host's other traffic";
  }
}
