package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests an engine on several devices. A bridge stands in for the bond, since many kernels lack the
/// bonding module. Its ports `m0` and `m1` have XDP, and `m2` has none.
@RequiresRoot
final class XdpMembersTest {
  private static final Endpoint LOCAL = Endpoint.parse("10.78.0.1:9000");

  private final XdpLab lab = new XdpLab(DeviceMode.NATIVE);
  private final VirtualHosts.Host host = lab.hosts().left();
  private final VirtualHosts.Host peer = lab.hosts().right();
  private PacketPort peerPort;

  @BeforeEach
  void connect() {
    host.ip("link", "add", "br0", "up", "address", "02:00:00:00:00:01", "type", "bridge");
    host.ip("address", "add", "10.78.0.1/24", "dev", "br0");
    peer.ip("address", "add", "10.78.0.2/32", "dev", "lo");
    peer.run("sysctl", "-w", "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.default.rp_filter=0");
    for (String name : List.of("m0", "m1", "m2")) {
      host.ip(
          "link",
          "add",
          name,
          "up",
          "master",
          "br0",
          "type",
          "veth",
          "peer",
          "name",
          name,
          "netns",
          peer.namespace());
      peer.ip("link", "set", name, "up");
      host.awaitRunning(name);
    }
    host.awaitRunning("br0");
    peerPort = lab.openPeerPort("10.78.0.2", 0);
  }

  @AfterEach
  void close() {
    lab.close();
  }

  private XdpEngine open(int secondQueue) {
    return open(XdpOptions.on("m0"), XdpOptions.on("m1").withQueues(List.of(secondQueue)));
  }

  private XdpEngine open(XdpOptions first, XdpOptions second) {
    Map<XdpOptions, EngineOptions> members = new LinkedHashMap<>();
    members.put(first.withMode(DeviceMode.NATIVE), XdpLab.ENGINE_OPTIONS);
    members.put(second.withMode(DeviceMode.NATIVE), XdpLab.ENGINE_OPTIONS);
    return lab.register(
        XdpLab.inNamespace(
            host,
            () -> {
              try (NetworkReader reader = NetworkReader.open()) {
                Link master = reader.read().link("br0").orElseThrow();
                return XdpEngine.openOnBond(
                    master, members, new BatchEngine(XdpLab.ENGINE_OPTIONS));
              }
            }));
  }

  private PacketPort openPort(XdpEngine engine) {
    return lab.openSharedXdpPort(engine, "10.78.0.1", LOCAL.port());
  }

  /// Sends a datagram through a member, and returns whether it has bypassed the kernel.
  private boolean arrivesByXdp(String member, PacketPort port) {
    long before = XdpLab.socketCounters(port).received();
    peer.ip("route", "replace", "10.78.0.1", "dev", member);
    lab.exchange(peerPort, "datagram " + port.counters().received(), LOCAL);
    return XdpLab.socketCounters(port).received() == before;
  }

  private void awaitNote(XdpEngine engine, String text) {
    lab.await(() -> engine.report().toText().contains(text), text);
  }

  @Test
  void receivesOnEveryMemberAndSendsThroughTheKernel() {
    XdpEngine engine = open(0);
    PacketPort port = openPort(engine);
    assertTrue(arrivesByXdp("m0", port));
    assertTrue(arrivesByXdp("m1", port));
    assertFalse(arrivesByXdp("m2", port));
    assertEquals(1, engine.report().kernelCounters().get("socket_received"));
    awaitNote(engine, "member m1: AF_XDP (native, copy), driver veth");
    awaitNote(engine, "member m2: kernel sockets");
    awaitNote(engine, "TCP traffic takes more CPU");

    lab.exchange(port, "first reply", peerPort.localEndpoint());
    lab.exchange(port, "second reply", peerPort.localEndpoint());
    assertEquals(2, XdpLab.socketCounters(port).sent());

    engine.close();
    assertFalse(host.ip("link", "show", "master", "br0").contains("prog/xdp"));
  }

  @Test
  void outlastsTheLossOfItsFirstMember() {
    XdpEngine engine = open(0);
    PacketPort port = openPort(engine);
    peer.ip("link", "set", "m0", "down");
    awaitNote(engine, "member m0: kernel sockets, because interface m0 has no carrier");
    assertTrue(arrivesByXdp("m1", port));

    host.ip("link", "delete", "m0");
    lab.await(() -> !engine.report().toText().contains("m0"), "the member's removal");
    assertEquals(Backend.AF_XDP, engine.report().backend());
    assertTrue(arrivesByXdp("m1", port));
    lab.exchange(port, "reply", peerPort.localEndpoint());

    host.ip("link", "set", "m1", "nomaster");
    lab.await(() -> engine.report().backend() == Backend.UDP, "the fallback");
    host.ip("link", "set", "m1", "master", "br0");
    lab.await(() -> arrivesByXdp("m1", port), "the member's return");
  }

  @Test
  void aLateConfirmationDoesNotResetAllMembers() {
    XdpEngine engine = open(XdpOptions.on("m0").withConfirmation(1), XdpOptions.on("m1"));
    awaitNote(engine, "not confirmed within 1 s");

    engine.confirm();
    peer.ip("link", "set", "m1", "down");
    lab.await(() -> engine.report().backend() == Backend.UDP, "the fallback");
    peer.ip("link", "set", "m1", "up");
    awaitNote(engine, "member m1: AF_XDP");

    assertFalse(host.ip("link", "show", "m0").contains("prog/xdp"));
    assertFalse(engine.report().toText().contains("call PacketEngines.confirm"));
  }

  @Test
  void theLastWorkingMemberIsNotAttached() {
    peer.ip("link", "set", "m0", "down");
    peer.ip("link", "set", "m2", "down");
    XdpEngine engine = open(0);
    assertFalse(host.ip("link", "show", "m1").contains("prog/xdp"));
    assertFalse(arrivesByXdp("m1", openPort(engine)));
    awaitNote(engine, "m1 is spared");
  }

  @Test
  void theKernelSocketCoversAMemberThatRefusesXdp() {
    XdpEngine engine = open(9_999);
    PacketPort port = openPort(engine);
    assertTrue(arrivesByXdp("m0", port));
    assertFalse(arrivesByXdp("m1", port));
    awaitNote(engine, "queue 9999 does not exist");
  }
}
