package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.linux.KernelException;
import org.vexor.linux.ethtool.DriverInfo;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetdevFeatures;

/// Decides which XDP modes to try for a driver, and in which order.
///
/// [DeviceMode#AUTO] tries native mode first if [DriverPolicy] allows it, unless the driver reports
/// that it does not support redirects. It never tries native mode on an upper device such as a
/// bond. The program would run on the lower devices, and a socket accepts packets only from its own
/// device (net/xdp/xsk.c, xsk_rcv_check), so all packets would be lost.
final class ModePolicy {
  /// Drivers of interfaces that receive through lower devices. Bonding and netvsc propagate a
  /// native program to those devices: drivers/net/bonding/bond_main.c (bond_xdp_set),
  /// drivers/net/hyperv/netvsc_bpf.c (netvsc_vf_setxdp).
  private static final Set<String> UPPER_DEVICE_DRIVERS = Set.of("bonding", "hv_netvsc", "team");

  private ModePolicy() {}

  /// Returns an interface's driver name, or an empty string if it is unknown.
  static String driver(String interfaceName) {
    try (Ethtool ethtool = Ethtool.open()) {
      return ethtool.driver(interfaceName).map(DriverInfo::driver).orElse("");
    } catch (KernelException e) {
      // The driver cannot be queried, for example because permission is denied.
      return "";
    }
  }

  /// Returns whether an interface may receive through lower devices: it is a bond, a team or a
  /// Hyper-V netvsc device, or it is the master of another link, as a bridge is.
  static boolean isUpperDevice(Link link, String driver, List<Link> allLinks) {
    return UPPER_DEVICE_DRIVERS.contains(driver)
        || link.kind().equals("bond")
        || allLinks.stream().anyMatch(other -> other.master() == link.index());
  }

  /// Returns the modes to try, in order. An explicitly requested mode has no fallback.
  ///
  /// @param isUpperDevice whether the interface receives through lower devices
  static List<ModePlan> plans(
      DeviceMode requested, String driver, int interfaceIndex, boolean isUpperDevice) {
    if (isUpperDevice && requested == DeviceMode.AUTO) {
      return List.of(ModePlan.GENERIC_COPY);
    }
    return switch (requested) {
      case ZERO_COPY -> List.of(ModePlan.NATIVE_ZERO_COPY);
      case NATIVE -> List.of(ModePlan.NATIVE_COPY);
      case GENERIC -> List.of(ModePlan.GENERIC_COPY);
      case AUTO ->
          automaticPlans(driver, System.getProperty("os.version", ""), features(interfaceIndex));
    };
  }

  /// Returns the modes to try for [DeviceMode#AUTO].
  static List<ModePlan> automaticPlans(
      String driver, String kernelVersion, Optional<NetdevFeatures> features) {
    if (features.isPresent() && !features.get().hasRedirect()) {
      return List.of(ModePlan.GENERIC_COPY);
    }
    if (!DriverPolicy.of(driver, kernelVersion).nativeMode()) {
      return List.of(ModePlan.GENERIC_COPY);
    }
    return List.of(ModePlan.NATIVE_COPY, ModePlan.GENERIC_COPY);
  }

  /// Returns whether to load the XDP program with multi-buffer support. That is the case in native
  /// copy mode if the link's MTU requires it, and both the driver and [DriverPolicy] allow it.
  static boolean usesMultiBuffer(Link link, String driver, ModePlan plan) {
    return plan.equals(ModePlan.NATIVE_COPY)
        && link.mtu() > DriverPolicy.SINGLE_BUFFER_MTU
        && DriverPolicy.of(driver).multiBuffer()
        && features(link.index()).filter(NetdevFeatures::hasFragments).isPresent();
  }

  /// Returns whether the interface supports native mode but [DriverPolicy] disallows it. Support
  /// means that the driver reports the XDP redirect feature. If the features are unknown, support
  /// is assumed unless the link is virtual, such as veth.
  static boolean isNativeSupportedButDisallowed(Link link, String driver) {
    return !DriverPolicy.of(driver).nativeMode()
        && features(link.index()).map(NetdevFeatures::hasRedirect).orElse(link.kind().isEmpty());
  }

  /// Returns whether the driver reports that the interface cannot redirect in native mode.
  static boolean isNativeUnsupported(Link link) {
    return features(link.index()).filter(reported -> !reported.hasRedirect()).isPresent();
  }

  /// Returns the XDP features that an interface's driver advertises, or empty if they are unknown.
  private static Optional<NetdevFeatures> features(int interfaceIndex) {
    try {
      return NetdevFeatures.of(interfaceIndex);
    } catch (KernelException e) {
      return Optional.empty();
    }
  }

  /// Returns whether a kernel version such as `6.1.0-13-amd64` is `major.minor` or later.
  static boolean isAtLeast(String version, int major, int minor) {
    String[] parts = version.split("[^0-9]+", 3);
    if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      return false;
    }
    int actualMajor = Integer.parseInt(parts[0]);
    return actualMajor > major || (actualMajor == major && Integer.parseInt(parts[1]) >= minor);
  }
}
