package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.ethtool.DriverInfo;
import org.vexor.linux.netlink.Link;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

@EnabledOnOs(OS.LINUX)
final class XdpTargetTest {
  private static final Link NIC = new Link(2, "eth0", 1, 1500, 0, 0, 1, 0, 0);
  private static final Link BOND = new Link(3, "bond0", 1, 1500, 0, 0, 1, 0, 0, 0, "bond");

  private static DeviceFacts device(String driver) {
    return new DeviceFacts(
        NIC,
        Optional.of(new DriverInfo(driver, "", "", "")),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        "",
        List.of(),
        -1);
  }

  @Test
  @RequiresRoot
  void socketsAreTheDefaultOnATunDevice() {
    try (var hosts = VirtualHosts.create("xdp-target");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.left().ip("tuntap", "add", "dev", "tun0", "mode", "tun");
      hosts.left().ip("address", "add", "10.97.0.2/24", "dev", "tun0");

      assertTrue(
          PacketEngines.defaultsToSockets(Selection.automatic(Endpoint.parse("10.97.0.2:9000"))));
      assertFalse(
          PacketEngines.defaultsToSockets(Selection.automatic(Endpoint.parse("10.97.0.3:9000"))));
    }
  }

  /// Several drivers are those of a bond's members.
  @ParameterizedTest
  @CsvSource({
    "veth, default",
    "igb, opt in with Selection.withPreference(BackendPreference.AF_XDP)",
    "virtio_net, opt in with Selection.withPreference(BackendPreference.AF_XDP)",
    "veth veth, default",
    "veth i40e, try Selection.withXdpMode(DeviceMode.NATIVE)"
  })
  void nativeModeIsTheDefaultOnlyWhereItIsHarmless(String drivers, String expected) {
    List<DeviceFacts> devices =
        Stream.of(drivers.split(" ", -1)).map(XdpTargetTest::device).toList();
    var target = new XdpTarget(devices.size() > 1 ? BOND : NIC, "", devices, DeviceMode.NATIVE);
    String remedy = target.whyOnRequest().map(PortException::remedy).orElse("default");
    assertTrue(remedy.startsWith(expected), remedy);
  }
}
