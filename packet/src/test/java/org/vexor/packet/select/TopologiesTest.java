package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.EchoLab;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests automatic backend selection for `0.0.0.0` on realistic network topologies. Datagrams to
/// each local address must arrive and be answered from that address, and the report must say
/// whether they arrived through AF_XDP or through kernel sockets.
///
/// Each topology starts with two hosts (network namespaces) that are connected by the veth pair
/// `v0`. The left host, 10.77.0.1, runs the engine under test, and the right host, 10.77.0.2, runs
/// the client. A topology is skipped if the kernel lacks one of its interface types; Debian's
/// kernels have them all.
@RequiresRoot
final class TopologiesTest {
  /// The number of requests per address. It exceeds 100, because the engine's report mentions
  /// kernel socket traffic only after that many datagrams.
  private static final int REQUESTS = 150;

  private static final int BATCH_SIZE = 50;

  /// Setup commands that add a second veth pair, remove the addresses of the first pair and take it
  /// down. Each line is an `ip` command for the host that its first word names. `RIGHT` stands for
  /// the name of the right host's namespace.
  private static final String TWO_LINKS_SETUP =
      """
      left link add v1 type veth peer name v1 netns RIGHT
      left addr flush dev v0
      right addr flush dev v0
      left link set v0 down
      right link set v0 down
      """;

  /// Setup commands that bond `v0` and `v1`. `HOST` and `MODE` are placeholders for the host and
  /// the bonding mode.
  private static final String BOND =
      """
      HOST link add bond0 type bond mode MODE miimon 100
      HOST link set v0 master bond0
      HOST link set v1 master bond0
      HOST link set bond0 up
      """;

  private static final String BOND_ADDRESSES =
      """
      left addr add 10.77.0.1/24 dev bond0
      right addr add 10.77.0.2/24 dev bond0
      left route add default via 10.77.0.2
      """;

  /// Returns the setup commands that create a bond with this mode on both hosts.
  private static String bonds(String mode) {
    String bond = BOND.replace("MODE", mode);
    return TWO_LINKS_SETUP + bond.replace("HOST", "left") + bond.replace("HOST", "right");
  }

  /// A topology: the `ip` commands that create it, the expected AF_XDP interface, and the addresses
  /// to test.
  enum Topology {
    PLAIN("left route add default via 10.77.0.2", "v0", "10.77.0.1"),
    BRIDGE(
        """
        left link add br0 type bridge
        left link set v0 master br0
        left addr flush dev v0
        left link set br0 up
        left addr add 10.77.0.1/24 dev br0
        left route add default via 10.77.0.2
        """,
        "br0",
        "10.77.0.1"),
    /// ARP is off on the parent, which would otherwise also answer for the macvlan's address.
    MACVLAN(
        """
        left link add mv0 link v0 type macvlan mode bridge
        left link set v0 arp off
        left addr flush dev v0
        left link set mv0 up
        left addr add 10.77.0.1/24 dev mv0
        left route add default via 10.77.0.2
        """,
        "mv0",
        "10.77.0.1"),
    IPVLAN(
        """
        left link add iv0 link v0 type ipvlan mode l2
        left addr flush dev v0
        left link set iv0 up
        left addr add 10.77.0.1/24 dev iv0
        left route add default via 10.77.0.2
        """,
        "iv0",
        "10.77.0.1"),
    VLAN(
        """
        left link add v0.5 link v0 type vlan id 5
        right link add v0.5 link v0 type vlan id 5
        left link set v0.5 up
        right link set v0.5 up
        left addr add 10.78.0.1/24 dev v0.5
        right addr add 10.78.0.2/24 dev v0.5
        left route add default via 10.78.0.2
        """,
        "v0.5",
        "10.78.0.1",
        "10.77.0.1"),
    /// An active-backup bond on the left host. On the right host, `bond0` is a bridge that acts as
    /// the switch, so that either link can be the active one.
    BOND_ACTIVE_BACKUP(
        TWO_LINKS_SETUP
            + BOND.replace("HOST", "left").replace("MODE", "active-backup")
            + """
            right link add bond0 type bridge
            right link set v0 master bond0
            right link set v1 master bond0
            right link set v0 up
            right link set v1 up
            right link set bond0 up
            """
            + BOND_ADDRESSES,
        "bond0",
        "10.77.0.1"),
    BOND_XOR(bonds("balance-xor") + BOND_ADDRESSES, "bond0", "10.77.0.1"),
    BOND_LACP(bonds("802.3ad lacp_rate fast") + BOND_ADDRESSES, "bond0", "10.77.0.1"),
    VLAN_OVER_BOND(
        bonds("balance-xor")
            + """
            left link add bond0.5 link bond0 type vlan id 5
            right link add bond0.5 link bond0 type vlan id 5
            left link set bond0.5 up
            right link set bond0.5 up
            left addr add 10.78.0.1/24 dev bond0.5
            right addr add 10.78.0.2/24 dev bond0.5
            left route add default via 10.78.0.2
            """,
        "bond0.5",
        "10.78.0.1"),
    /// An address on the loopback interface, which the right host reaches through `v0`.
    SERVICE_ADDRESS(
        """
        left route add default via 10.77.0.2
        left addr add 10.99.0.1/32 dev lo
        right route add 10.99.0.1 via 10.77.0.1
        """,
        "v0",
        "10.99.0.1",
        "10.77.0.1"),
    DUMMY(
        """
        left route add default via 10.77.0.2
        left link add d0 type dummy
        left link set d0 up
        left addr add 10.99.0.1/32 dev d0
        right route add 10.99.0.1 via 10.77.0.1
        """,
        "v0",
        "10.99.0.1",
        "10.77.0.1"),
    /// Two NICs, the second with a policy routing rule for its address. The client's address,
    /// 10.90.0.1, is reachable only through a gateway.
    SECOND_NIC(
        """
        left link add v1 type veth peer name v1 netns RIGHT
        left link set v1 up
        right link set v1 up
        left addr add 10.78.0.1/24 dev v1
        right addr add 10.78.0.2/24 dev v1
        left route add default via 10.77.0.2
        left route add default via 10.78.0.2 table 100
        left rule add from 10.78.0.1 lookup 100
        right addr add 10.90.0.1/32 dev lo
        """,
        "v0",
        "10.78.0.1",
        "10.77.0.1"),
    /// One NIC with two addresses, the second with a policy routing rule.
    SECOND_ADDRESS(
        """
        left addr add 10.78.0.1/24 dev v0
        right addr add 10.78.0.2/24 dev v0
        left route add default via 10.77.0.2
        left route add default via 10.78.0.2 table 100
        left rule add from 10.78.0.1 lookup 100
        right addr add 10.90.0.1/32 dev lo
        """,
        "v0",
        "10.78.0.1",
        "10.77.0.1"),
    GRE(
        """
        left route add default via 10.77.0.2
        left link add g0 type gre local 10.77.0.1 remote 10.77.0.2
        right link add g0 type gre local 10.77.0.2 remote 10.77.0.1
        left link set g0 up
        right link set g0 up
        left addr add 10.78.0.1/24 dev g0
        right addr add 10.78.0.2/24 dev g0
        """,
        "v0",
        "10.78.0.1",
        "10.77.0.1"),
    /// The outer packets are IPv6. Over IPv4, [#readKernelDatagramCount] would count them, also
    /// those that carry the kernel's own ARP and neighbor discovery.
    VXLAN(
        """
        left link add x0 type vxlan id 5 local fd77::1 remote fd77::2 dev v0 dstport 4789
        right link add x0 type vxlan id 5 local fd77::2 remote fd77::1 dev v0 dstport 4789
        left link set x0 up
        right link set x0 up
        left addr add 10.78.0.1/24 dev x0
        right addr add 10.78.0.2/24 dev x0
        left route add default via 10.78.0.2
        """,
        "x0",
        "10.78.0.1",
        "10.77.0.1"),
    JUMBO_FRAMES(
        """
        left link set v0 mtu 9001
        right link set v0 mtu 9001
        left route add default via 10.77.0.2
        """,
        "v0",
        "10.77.0.1"),
    /// An address on the loopback interface, which the right host reaches through `v1`, while the
    /// left host's default route and AF_XDP use `v0`.
    SERVICE_ADDRESS_VIA_SECOND_NIC(
        """
        left link add v1 type veth peer name v1 netns RIGHT
        left link set v1 up
        right link set v1 up
        right addr add 10.78.0.2/24 dev v1
        left addr add 10.78.0.1/24 dev v1
        left route add default via 10.77.0.2
        right route add 10.99.0.1 via 10.78.0.1
        left addr add 10.99.0.1/32 dev lo
        """,
        "v0",
        "10.99.0.1",
        "10.77.0.1");

    private final String setup;

    /// The interface that AF_XDP is expected to use.
    private final String device;

    /// The addresses to test, separated by spaces.
    private final String addresses;

    Topology(String setup, String device, String... addresses) {
      this.setup = setup;
      this.device = device;
      this.addresses = String.join(" ", addresses);
    }

    List<String> addresses() {
      return List.of(addresses.split(" ", -1));
    }

    VirtualHosts create() {
      VirtualHosts hosts = VirtualHosts.create("topology");
      try {
        for (String line : setup.lines().toList()) {
          List<String> words =
              List.of(line.replace("RIGHT", hosts.right().namespace()).split(" ", -1));
          VirtualHosts.Host host = words.getFirst().equals("left") ? hosts.left() : hosts.right();
          String _ = host.ip(words.subList(1, words.size()).toArray(String[]::new));
        }
        return hosts;
      } catch (IllegalStateException e) {
        hosts.close();
        String message = String.valueOf(e.getMessage());
        return message.contains("Unknown device type") ? abort(message) : rethrow(e);
      }
    }

    private static VirtualHosts rethrow(IllegalStateException e) {
      throw e;
    }

    /// Returns the address that the client binds: 10.90.0.1, which is reachable only through a
    /// gateway, if the topology defines that address, and otherwise the wildcard.
    String clientAddress() {
      return setup.contains("10.90.0.1") ? "10.90.0.1" : "0.0.0.0";
    }
  }

  @ParameterizedTest
  @EnumSource
  void echoesEveryDatagramAndReportsActualPath(Topology topology) {
    VirtualHosts hosts = topology.create();
    try (var lab =
        new EchoLab(
            hosts,
            () ->
                PacketEngines.open(
                    Selection.automatic(Endpoint.parse("0.0.0.0:9004"))
                        .withPreference(BackendPreference.AF_XDP)))) {
      PacketPort port = lab.openEcho("0.0.0.0");
      topology.addresses().forEach(lab::warmUp);
      // Test one server address at a time.
      for (String serverAddress : topology.addresses()) {
        long kernelDatagramsBefore = readKernelDatagramCount(hosts.left());
        long receivedBefore = port.counters().received();
        PacketPort client = lab.client(topology.clientAddress(), serverAddress);
        for (int i = 0; i < REQUESTS; i += BATCH_SIZE) {
          lab.roundTrip(client, serverAddress, BATCH_SIZE);
        }
        assertEquals(
            REQUESTS, port.counters().received() - receivedBefore, "no datagram is received twice");
        long viaKernelSockets = readKernelDatagramCount(hosts.left()) - kernelDatagramsBefore;
        if (viaKernelSockets > 0) {
          // Send an extra batch, so that kernel socket traffic outnumbers the AF_XDP traffic to
          // other addresses. Only then does the report have a note about kernel sockets.
          lab.roundTrip(client, serverAddress, BATCH_SIZE);
        }
        assertReportMatchesKernel(lab, topology, viaKernelSockets);
      }
      assertEquals(0, port.counters().drops().values().stream().mapToLong(n -> n).sum());
    }
  }

  /// Checks that the report names the expected interface and agrees with the kernel's UDP counters.
  ///
  /// @param viaKernelSockets the number of requests to the current address that arrived through
  ///   kernel sockets
  private static void assertReportMatchesKernel(
      EchoLab lab, Topology topology, long viaKernelSockets) {
    BackendReport report = lab.testedEngine().report();
    assertEquals(Backend.AF_XDP, report.backend(), report::toText);
    assertEquals(topology.device, report.device().orElseThrow().networkInterface(), report::toText);
    assertTrue(
        viaKernelSockets == 0 || viaKernelSockets == REQUESTS,
        () -> viaKernelSockets + " datagrams arrived through kernel sockets; expected none or all");
    if (viaKernelSockets > 0) {
      lab.drive(
          () -> hasKernelTrafficNote(lab.testedEngine().report()),
          "a report note about kernel socket traffic");
    } else {
      assertTrue(!hasKernelTrafficNote(report) || topology.addresses().size() > 1, report::toText);
    }
  }

  private static boolean hasKernelTrafficNote(BackendReport report) {
    return report.notes().toString().contains("arrive through kernel sockets");
  }

  /// Returns the number of IPv4 UDP datagrams that the host's kernel has delivered to sockets
  /// (InDatagrams).
  private static long readKernelDatagramCount(VirtualHosts.Host host) {
    Matcher counts = Pattern.compile("(?m)^Udp: (\\d+)").matcher(host.run("cat", "/proc/net/snmp"));
    assertTrue(counts.find());
    return Long.parseLong(counts.group(1));
  }
}
