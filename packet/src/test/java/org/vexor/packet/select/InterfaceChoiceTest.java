package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.packet.Endpoint;

final class InterfaceChoiceTest {
  /// The interface flags IFF_UP and IFF_RUNNING.
  private static final int UP_AND_RUNNING = 0x1 | 0x40;

  /// The loopback interface; the flag 0x8 is IFF_LOOPBACK. The arguments of a `Link` are index,
  /// name, MAC address, MTU, flags, operational state (0 is unknown, 2 is down, 6 is up), number of
  /// receive queues, XDP mode and XDP program ID.
  private static final Link LO = new Link(1, "lo", 0, 65536, UP_AND_RUNNING | 0x8, 0, 1, 0, 0);

  private static final Link ETH0 =
      new Link(2, "eth0", 0x020000000001L, 1500, UP_AND_RUNNING, 6, 1, 0, 0);
  private static final Link ETH1 =
      new Link(3, "eth1", 0x020000000002L, 1500, UP_AND_RUNNING, 6, 1, 0, 0);
  private static final Link ETH2_DOWN = new Link(4, "eth2", 0x020000000003L, 1500, 0, 2, 1, 0, 0);

  /// An interface without a MAC address (-1), which is therefore not an Ethernet device.
  private static final Link TUN = new Link(5, "tun0", -1, 1500, UP_AND_RUNNING, 6, 1, 0, 0);

  private static final List<Link> ALL_LINKS = List.of(LO, ETH0, ETH1, ETH2_DOWN, TUN);
  private static final List<OwnAddress> ADDRESSES =
      List.of(
          address("127.0.0.1:0", LO),
          address("10.0.0.5:0", ETH1),
          address("[fd77::1]:0", ETH1),
          address("10.9.0.1:0", TUN),
          address("10.7.7.7:0", LO));

  /// Returns an address with prefix length 24 that is assigned to `link`. The port in `text` is
  /// ignored.
  private static OwnAddress address(String text, Link link) {
    Endpoint endpoint = Endpoint.parse(text);
    return new OwnAddress(endpoint.high(), endpoint.low(), 24, link.index(), 0, 0);
  }

  private static InterfaceChoice choose(
      String bind, Optional<Link> defaultRouteLink, List<Link> links) {
    return InterfaceChoice.of(
        links, ADDRESSES, defaultRouteLink, Endpoint.parse(bind), Optional.empty());
  }

  private static Link chosenLink(InterfaceChoice choice) {
    return assertInstanceOf(InterfaceChoice.Chosen.class, choice).link();
  }

  private static InterfaceChoice.None assertNoneChosen(InterfaceChoice choice) {
    return assertInstanceOf(InterfaceChoice.None.class, choice);
  }

  @Test
  void choosesInterfaceThatHasTheAddress() {
    assertEquals(ETH1, chosenLink(choose("10.0.0.5:9004", Optional.of(ETH0), ALL_LINKS)));
    assertEquals(ETH1, chosenLink(choose("[fd77::1]:9004", Optional.empty(), ALL_LINKS)));
  }

  @Test
  void choosesDefaultRouteInterfaceForAddressOnLoopback() {
    assertEquals(ETH0, chosenLink(choose("10.7.7.7:9004", Optional.of(ETH0), ALL_LINKS)));
  }

  @Test
  void choosesDefaultRouteInterfaceForWildcard() {
    assertEquals(ETH0, chosenLink(choose("0.0.0.0:9004", Optional.of(ETH0), ALL_LINKS)));
  }

  @Test
  void withoutDefaultRouteChoosesOnlyIfUnambiguous() {
    assertEquals(
        ETH0, chosenLink(choose("[::]:9004", Optional.empty(), List.of(LO, ETH0, ETH2_DOWN, TUN))));
    InterfaceChoice.None ambiguous =
        assertNoneChosen(choose("0.0.0.0:9004", Optional.empty(), ALL_LINKS));
    assertEquals("select one with Selection.withInterface: eth0, eth1", ambiguous.remedy());
  }

  @Test
  void rejectsLoopbackNonEthernetAndNonLocalAddresses() {
    assertTrue(
        assertNoneChosen(choose("127.0.0.1:9004", Optional.of(ETH0), ALL_LINKS))
            .outcome()
            .contains("127"));
    assertTrue(
        assertNoneChosen(choose("127.8.8.8:9004", Optional.of(ETH0), ALL_LINKS))
            .outcome()
            .contains("127"));
    assertTrue(
        assertNoneChosen(choose("10.7.7.7:9004", Optional.empty(), ALL_LINKS))
            .outcome()
            .contains("lo"));
    assertTrue(
        assertNoneChosen(choose("10.9.0.1:9004", Optional.of(ETH0), ALL_LINKS))
            .outcome()
            .contains("tun0"));
    assertTrue(
        assertNoneChosen(choose("0.0.0.0:9004", Optional.of(TUN), ALL_LINKS))
            .outcome()
            .contains("tun0"));
    assertTrue(
        assertNoneChosen(choose("8.8.8.8:9004", Optional.of(ETH0), ALL_LINKS))
            .outcome()
            .contains("8.8.8.8"));
  }

  @Test
  void choosesNamedInterface() {
    Endpoint wildcard = Endpoint.parse("0.0.0.0:9004");
    assertEquals(
        ETH1,
        chosenLink(
            InterfaceChoice.of(
                ALL_LINKS, ADDRESSES, Optional.of(ETH0), wildcard, Optional.of("eth1"))));
    InterfaceChoice.None absent =
        assertNoneChosen(
            InterfaceChoice.of(
                ALL_LINKS, ADDRESSES, Optional.of(ETH0), wildcard, Optional.of("eth9")));
    assertEquals("interface eth9 does not exist", absent.outcome());
    assertEquals("choose one of: lo, eth0, eth1, eth2, tun0", absent.remedy());
  }

  /// A single number is a count of queues. A range or a comma-separated list selects queue IDs.
  @Test
  void parsesQueueCountsAndLists() {
    assertEquals(new QueueChoice.All(), QueueChoice.parse("all"));
    assertEquals(new QueueChoice.First(2), QueueChoice.parse("2"));
    assertEquals(new QueueChoice.Only(List.of(0, 4, 5, 6)), QueueChoice.parse("4-6,0"));
    assertEquals(new QueueChoice.Only(List.of(3)), QueueChoice.parse("3-3"));
    for (String malformed : new String[] {"", "0", "a", "1,", "3-1", "-1", "99999"}) {
      try {
        QueueChoice choice = QueueChoice.parse(malformed);
        throw new AssertionError(malformed + " must be rejected, but was parsed as " + choice);
      } catch (IllegalArgumentException e) {
        assertTrue(!String.valueOf(e.getMessage()).isEmpty());
      }
    }
  }
}
