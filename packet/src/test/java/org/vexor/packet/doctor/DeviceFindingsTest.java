package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.linux.bpf.AttachedXdp;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.ethtool.DriverInfo;
import org.vexor.linux.ethtool.Offload;
import org.vexor.linux.host.CpuTopology;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetdevFeatures;
import org.vexor.packet.Endpoint;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.probe.DeviceProbe;
import org.vexor.packet.probe.Probe;

final class DeviceFindingsTest {
  private static final int IFF_UP = 1;
  private static final int IFF_RUNNING = 0x40;
  private static final int IFF_LOWER_UP = 0x10000;

  /// The features NETDEV_XDP_ACT_BASIC (1), REDIRECT (2) and NDO_XMIT (4).
  private static final NetdevFeatures NATIVE_XDP_FEATURES = new NetdevFeatures(1 | 2 | 4, 0, 0);

  private static final NetdevFeatures NO_XDP_FEATURES = new NetdevFeatures(0, 0, 0);

  /// Two NUMA nodes with two CPUs each. The arguments of a `Cpu` are number, socket, core and node.
  private static final CpuTopology FOUR_CPUS =
      new CpuTopology(
          IntStream.range(0, 4)
              .mapToObj(i -> new CpuTopology.Cpu(i, i / 2, i % 2, i / 2))
              .toList());

  /// Returns the interface `eth7` with these flags and MTU, a MAC address and no XDP program. Its
  /// index (3), operational state (6) and queue count (2) do not affect the checks.
  private static Link link(int flags, int mtu) {
    return new Link(3, "eth7", 0x020000000001L, mtu, flags, 6, 2, 0, 0);
  }

  /// Returns an ixgbe NIC on NUMA node 1 with 8 of 63 receive queues and one VLAN interface.
  private static DeviceFacts device(
      Link link,
      Optional<NetdevFeatures> features,
      List<String> enabledOffloads,
      int... rssQueues) {
    return new DeviceFacts(
        link,
        Optional.of(new DriverInfo("ixgbe", "6.1", "", "0000:03:00.0")),
        Optional.of(new Channels(0, 0, 63, 0, 0, 8)),
        features,
        enabledOffloads.stream().map(name -> new Offload(name, true, true)).toList(),
        IntStream.of(rssQueues).boxed().toList(),
        List.of(),
        Optional.empty(),
        "",
        List.of("eth7.5"),
        1);
  }

  /// Returns a NIC that is up and supports native XDP. Its only flaw is that it has more queues (8)
  /// than the host has CPUs (4).
  private static DeviceFacts healthy() {
    return device(
        link(IFF_UP | IFF_RUNNING, 1500), Optional.of(NATIVE_XDP_FEATURES), List.of(), 0, 1);
  }

  private static DeviceFacts withXdpProgram(AttachedXdp program, String name) {
    DeviceFacts base = healthy();
    return new DeviceFacts(
        base.link(),
        base.driver(),
        base.channels(),
        base.features(),
        base.offloads(),
        base.rssQueues(),
        base.takenQueues(),
        Optional.of(program),
        name,
        base.vlans(),
        base.node());
  }

  /// Runs the checks on `device`, and returns the finding with this topic.
  private static Finding find(DeviceFacts device, String topic) {
    return new DeviceFindings(device, AsRoot.SUDO, FOUR_CPUS)
        .all().stream().filter(finding -> finding.topic().equals(topic)).findFirst().orElseThrow();
  }

  /// Returns the finding's first fix as a user would type it, with `sudo` if it needs root.
  private static String firstFixCommand(Finding finding) {
    return finding.remedies().getFirst().paste(AsRoot.SUDO);
  }

  @Test
  void healthyInterfacePassesBasicChecks() {
    for (String topic : List.of("link", "driver", "xdp_program", "mtu", "rss", "offloads")) {
      assertEquals(State.OK, find(healthy(), topic).state(), topic);
    }
    assertEquals("ixgbe at 0000:03:00.0: native XDP, redirect", find(healthy(), "driver").fact());
    assertEquals("RSS spreads over queues 0, 1", find(healthy(), "rss").fact());
  }

  @Test
  void quotesInterfaceNameInEveryCommand() {
    var down = new Link(3, "a;b", 0x020000000001L, 9000, 0, 6, 2, 0, 0);
    DeviceFacts device =
        device(down, Optional.of(NATIVE_XDP_FEATURES), List.of("rx-lro", "rx-vlan-hw-parse"));
    for (String topic : List.of("link", "mtu", "queues", "offloads", "vlan")) {
      Remedy remedy = find(device, topic).remedies().getFirst();
      assertTrue(remedy.text().contains(" 'a;b' "), remedy::toString);
      assertTrue(remedy.undo().orElseThrow().contains(" 'a;b' "), remedy::toString);
    }
  }

  @Test
  void distinguishesLinkDownFromNoCarrier() {
    Finding down = find(device(link(0, 1500), Optional.of(NATIVE_XDP_FEATURES), List.of()), "link");
    assertEquals(State.PROBLEM, down.state());
    assertEquals("sudo ip link set dev eth7 up", firstFixCommand(down));
    assertTrue(down.remedies().getFirst().disturbs());
    Finding noCarrier =
        find(device(link(IFF_UP, 1500), Optional.of(NATIVE_XDP_FEATURES), List.of()), "link");
    assertEquals("up, without carrier", noCarrier.fact());
  }

  @Test
  void reportsForeignProgramIdAndMode() {
    Finding finding =
        find(withXdpProgram(new AttachedXdp(XdpMode.GENERIC, 77), "cilium"), "xdp_program");
    assertEquals(State.PROBLEM, finding.state());
    assertEquals(
        "another XDP program id 77 (cilium) is attached to eth7, generic mode", finding.fact());
    assertTrue(
        firstFixCommand(finding).startsWith("sudo bpftool prog show id 77 "),
        firstFixCommand(finding));
    assertEquals(
        "another XDP program id 8 is attached to eth7, native mode",
        find(withXdpProgram(new AttachedXdp(XdpMode.NATIVE, 8), ""), "xdp_program").fact());
  }

  @Test
  void suggestsReversibleMtuFixForNativeMode() {
    Finding finding =
        find(
            device(link(IFF_UP | IFF_RUNNING, 9000), Optional.of(NATIVE_XDP_FEATURES), List.of()),
            "mtu");
    assertEquals(State.WARN, finding.state());
    assertEquals("sudo ip link set dev eth7 mtu 1500", firstFixCommand(finding));
    assertEquals(
        Optional.of("ip link set dev eth7 mtu 9000"), finding.remedies().getFirst().undo());
    assertEquals(
        State.OK,
        find(
                device(link(IFF_UP | IFF_RUNNING, 9000), Optional.of(NO_XDP_FEATURES), List.of()),
                "mtu")
            .state(),
        "generic mode supports every MTU");
  }

  @Test
  void unreportedFeaturesAreUnknownAndNoNativeXdpIsAWarning() {
    DeviceFacts oldKernelDevice =
        device(link(IFF_UP | IFF_RUNNING, 1500), Optional.empty(), List.of());
    assertEquals(State.UNKNOWN, find(oldKernelDevice, "driver").state());
    assertEquals(State.UNKNOWN, find(oldKernelDevice, "rss").state());
    assertEquals(
        State.WARN,
        find(
                device(link(IFF_UP | IFF_RUNNING, 1500), Optional.of(NO_XDP_FEATURES), List.of()),
                "driver")
            .state());
  }

  @Test
  void suggestsDisablingCoalescingAndVlanOffloads() {
    DeviceFacts coalescingDevice =
        device(
            link(IFF_UP | IFF_RUNNING, 1500),
            Optional.of(NATIVE_XDP_FEATURES),
            List.of("rx-udp-gro-forwarding", "rx-lro", "rx-vlan-hw-parse"));
    Finding offloads = find(coalescingDevice, "offloads");
    assertEquals(
        "sudo ethtool -K eth7 rx-udp-gro-forwarding off rx-lro off", firstFixCommand(offloads));
    assertEquals(
        Optional.of("ethtool -K eth7 rx-udp-gro-forwarding on rx-lro on"),
        offloads.remedies().getFirst().undo());
    Finding vlan = find(coalescingDevice, "vlan");
    assertTrue(vlan.fact().contains("eth7.5"), vlan.fact());
    assertEquals("sudo ethtool -K eth7 rxvlan off", firstFixCommand(vlan));
  }

  @Test
  void reportsExcessQueuesAndNumaNode() {
    Finding queues = find(healthy(), "queues");
    assertEquals("8 receive queues of 63 for 4 CPUs", queues.fact());
    assertEquals("sudo ethtool -L eth7 combined 4", firstFixCommand(queues));
    Finding numaFinding = find(healthy(), "numa");
    assertEquals("taskset -c 2,3 COMMAND", firstFixCommand(numaFinding));
  }

  @Test
  void givesTheDriversFixIfItOffersNoNativeMode() {
    DeviceFacts ixgbe = device(healthy().link(), Optional.of(NO_XDP_FEATURES), List.of());
    String fix = "ethtool -L eth7 combined N";
    assertTrue(find(ixgbe, "driver").remedies().getFirst().text().contains(fix));
    assertTrue(new DeviceProbe(AsRoot.SUDO).nativeMode(ixgbe).toString().contains(fix));
  }

  @Test
  void predictsGenericModeForAnUntestedDriver() {
    DeviceFacts ixgbe =
        device(
            link(IFF_UP | IFF_RUNNING | IFF_LOWER_UP, 1500),
            Optional.of(NATIVE_XDP_FEATURES),
            List.of());
    assertEquals(new Probe.Supported("generic"), new DeviceProbe(AsRoot.SUDO).attach(ixgbe));
  }

  @Test
  void aPortIsSteeredToAQueueOrToAnRssContext() {
    assertEquals(
        "ethtool -K eth0 ntuple on; ethtool -N eth0 flow-type udp4 dst-port 9004 action 3",
        SteeringFinding.rule("eth0", Endpoint.loopback(9004), List.of(3)));
    assertTrue(
        SteeringFinding.rule("eth0", Endpoint.loopback(9004), List.of(2, 3, 5))
            .contains("ethtool -X eth0 context new start 2 weight 1 1 0 1;"));
  }
}
