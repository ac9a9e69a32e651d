package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortSetting;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Sends from an AF_XDP port through a router, which is the lab's right host, to a client behind a
/// link with a smaller MTU.
@RequiresRoot
final class XdpPathMtuTest {
  private record Flow(PacketPort sender, Endpoint client) {}

  private XdpLab lab;
  private VirtualHosts others;

  @BeforeEach
  void createHosts() {
    lab = new XdpLab(DeviceMode.NATIVE);
    others = VirtualHosts.create("path-mtu");
    others.cut();
  }

  @AfterEach
  void deleteHosts() {
    lab.close();
    others.close();
  }

  @ParameterizedTest
  @CsvSource({"10.78.0.2, 1420, 1450", "fd78::2, 1420, 1450", "fd78::2, 1280, 1233"})
  void losesOnlyTheFirstLargeDatagramLikeASocket(String address, int mtu, int bytes) {
    Flow flow = connect(address, mtu);
    XdpLab.send(flow.sender(), "x".repeat(bytes), flow.client());
    lab.await(
        () -> lab.hosts().left().run("ip", "route", "get", address).contains("mtu " + mtu),
        "the kernel learns the path MTU");
    lab.exchange(flow.sender(), "y".repeat(bytes), flow.client());
  }

  @ParameterizedTest
  @CsvSource({"10.78.0.2, 1280, 1280", "10.78.0.2, 576, 1228", "fd78::2, 1280, 1232"})
  void smallDatagramsStayOnAfXdpAndArriveOnAnyPath(String address, int mtu, int bytes) {
    Flow flow = connect(address, mtu);
    long socketSent = XdpLab.socketCounters(flow.sender()).sent();
    lab.exchange(flow.sender(), "x".repeat(bytes), flow.client());
    lab.exchange(flow.sender(), "y".repeat(bytes), flow.client());
    assertEquals(socketSent, XdpLab.socketCounters(flow.sender()).sent());
  }

  @ParameterizedTest
  @CsvSource({"10.78.0.2", "fd78::2"})
  void anUnfragmentedPortProbesThePathThroughAfXdp(String address) {
    Flow flow = connect(address, 1420);
    assertTrue(flow.sender().set(PortSetting.UNFRAGMENTED, 1));
    long socketSent = XdpLab.socketCounters(flow.sender()).sent();
    XdpLab.send(flow.sender(), "x".repeat(1450), flow.client());
    lab.exchange(flow.sender(), "y".repeat(1350), flow.client());
    assertFalse(lab.received().contains("x".repeat(1450)));
    assertEquals(socketSent, XdpLab.socketCounters(flow.sender()).sent());
  }

  private Flow connect(String address, int mtu) {
    boolean isIpv4 = !address.contains(":");
    String prefix = isIpv4 ? "/24" : "/64 nodad";
    String gateway = isIpv4 ? "10.78.0.1" : "fd78::1";
    VirtualHosts.Host router = lab.hosts().right();
    VirtualHosts.Host far = others.left();
    ip(router, "link add n0 mtu %d type veth peer n0 mtu %<d netns %s".formatted(mtu, far.path()));
    ip(router, "addr add " + gateway + prefix + " dev n0");
    ip(far, "addr add " + address + prefix + " dev n0");
    ip(router, "link set n0 up");
    ip(far, "link set n0 up");
    ip(far, "route add default via " + gateway);
    ip(lab.hosts().left(), "route add default via " + (isIpv4 ? router.ipv4() : router.ipv6()));
    router.run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
    Endpoint client =
        XdpLab.inNamespace(
                far,
                () -> lab.open(lab.register(new BatchEngine(XdpLab.ENGINE_OPTIONS)), address, 0))
            .localEndpoint();
    PacketPort sender = lab.openXdpPort(isIpv4 ? "0.0.0.0" : "::", 0);
    lab.hosts().left().run("ping", "-c", "1", "-w", "10", address);
    lab.warmUp(sender, client);
    return new Flow(sender, client);
  }

  private static void ip(VirtualHosts.Host host, String arguments) {
    host.ip(arguments.split(" ", -1));
  }
}
