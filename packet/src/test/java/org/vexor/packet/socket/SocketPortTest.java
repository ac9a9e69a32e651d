package org.vexor.packet.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.batch.BatchEngine;

/// Tests the socket options and the multicast membership of kernel socket ports.
final class SocketPortTest {
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(16, 16);

  private final List<Integer> receivedLengths = new ArrayList<>();

  /// `addresses` holds the bind address and the multicast group, separated by `|`.
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0:0|239.4.3.2", "[::]:0|ff01::4321"})
  void receivesFromAGroupWhileItIsAMember(String addresses) throws SocketException {
    Endpoint wildcard = Endpoint.parse(addresses.substring(0, addresses.indexOf('|')));
    String group = addresses.substring(addresses.indexOf('|') + 1);
    int interfaceIndex = multicastInterface(wildcard.isIpv4());
    try (PacketEngine engine = new BatchEngine(OPTIONS)) {
      PacketPort member =
          engine.open(
              PortOptions.bind(wildcard), (_, datagram) -> receivedLengths.add(datagram.length()));
      PacketPort sender = engine.open(PortOptions.bind(wildcard), (_, _) -> {});
      assertTrue(sender.set(PortSetting.MULTICAST_INTERFACE, interfaceIndex));
      Endpoint target =
          Endpoint.parse((group.contains(":") ? "[" + group + "]" : group) + ":1")
              .withPort(member.localEndpoint().port());
      assertTrue(member.join(target, interfaceIndex));
      send(sender, 1, target);
      pollUntilReceived(engine, 1);
      assertTrue(member.leave(target, interfaceIndex));
      send(sender, 2, target);
      // Send a unicast datagram as a marker. When it arrives, the second multicast datagram would
      // also have arrived if the port were still a member.
      Endpoint unicastTarget = wildcard.isIpv4() ? Endpoint.loopback(0) : Endpoint.parse("[::1]:0");
      send(sender, 3, unicastTarget.withPort(target.port()));
      pollUntilReceived(engine, 2);
      assertEquals(List.of(1, 3), receivedLengths);
    }
  }

  @Test
  void aMemberDoesNotReceiveTheGroupOfAnotherPort() throws SocketException {
    int loopback = multicastInterface(true);
    try (PacketEngine engine = new BatchEngine(OPTIONS)) {
      PacketPort member =
          engine.open(
              PortOptions.bind(Endpoint.parse("0.0.0.0:0")),
              (_, datagram) -> receivedLengths.add(datagram.length()));
      PacketPort other = engine.open(PortOptions.bind(Endpoint.parse("0.0.0.0:0")), (_, _) -> {});
      int port = member.localEndpoint().port();
      Endpoint group = Endpoint.parse("239.4.3.2:" + port);
      Endpoint otherGroup = Endpoint.parse("239.4.3.3:" + port);
      assertTrue(member.join(group, loopback));
      assertTrue(other.join(otherGroup, loopback));
      assertTrue(other.set(PortSetting.MULTICAST_INTERFACE, loopback));
      send(other, 1, otherGroup);
      send(other, 2, group);
      pollUntilReceived(engine, 1);
      assertEquals(List.of(2), receivedLengths);
    }
  }

  private static int multicastInterface(boolean ipv4) throws SocketException {
    if (ipv4) {
      return NetworkInterface.getByName("lo").getIndex();
    }
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      boolean ipv6 = device.inetAddresses().anyMatch(Inet6Address.class::isInstance);
      if (device.isUp() && device.supportsMulticast() && !device.isLoopback() && ipv6) {
        return device.getIndex();
      }
    }
    return abort("needs an interface other than loopback that supports IPv6 multicast");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:0", "[::1]:0"})
  void acceptsEverySetting(String address) {
    try (PacketEngine engine = new BatchEngine(OPTIONS)) {
      PacketPort port = engine.open(PortOptions.bind(Endpoint.parse(address)), (_, _) -> {});
      // MARK is left out, because it needs CAP_NET_ADMIN.
      for (PortSetting setting : EnumSet.complementOf(EnumSet.of(PortSetting.MARK))) {
        assertTrue(port.set(setting, 1), setting.name());
      }
    }
  }

  @Test
  void reportsValueThatKernelRejects() {
    try (PacketEngine engine = new BatchEngine(OPTIONS)) {
      PacketPort port = engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
      var hopsError =
          assertThrows(PortException.class, () -> port.set(PortSetting.MULTICAST_HOPS, 999));
      assertTrue(hopsError.outcome().contains("MULTICAST_HOPS=999"), hopsError.outcome());
      Endpoint unicast = Endpoint.parse("10.1.2.3:0");
      var joinError = assertThrows(PortException.class, () -> port.join(unicast, 1));
      assertTrue(joinError.outcome().contains("10.1.2.3"), joinError.outcome());
    }
  }

  @Test
  void reuseAddressAllowsSamePortOnAnotherAddress() {
    try (PacketEngine engine = new BatchEngine(OPTIONS)) {
      PortOptions loopbackOptions = PortOptions.bind(Endpoint.loopback(0)).withReuseAddress();
      PacketPort loopbackPort = engine.open(loopbackOptions, (_, _) -> {});
      Endpoint wildcard = Endpoint.parse("0.0.0.0:" + loopbackPort.localEndpoint().port());
      PortOptions wildcardOptions = PortOptions.bind(wildcard);
      assertThrows(PortException.class, () -> engine.open(wildcardOptions, (_, _) -> {}));
      engine.open(wildcardOptions.withReuseAddress(), (_, _) -> {}).close();
    }
  }

  private static void send(PacketPort port, int lengthBytes, Endpoint target) {
    assertTrue(port.send(MemorySegment.ofArray(new byte[8]), 0, lengthBytes, target));
  }

  /// Polls the engine until the given total number of datagrams has been received.
  private void pollUntilReceived(PacketEngine engine, int datagrams) {
    SocketEngineContract.sleepUntil(
        engine,
        () -> "received only " + receivedLengths,
        () -> receivedLengths.size() >= datagrams);
  }
}
