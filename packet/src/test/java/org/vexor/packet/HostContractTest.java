package org.vexor.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.ForeignProgram;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests the behavior that every backend must have on a network interface (a veth pair), beyond
/// what [PacketPortContract] tests.
@RequiresRoot
final class HostContractTest {
  private static final int BURST_DATAGRAMS = 1000;

  /// The backends under test.
  enum Engine {
    XDP_NATIVE(BackendPreference.AF_XDP, DeviceMode.NATIVE),
    XDP_GENERIC(BackendPreference.AF_XDP, DeviceMode.GENERIC),
    IO_URING(BackendPreference.IO_URING, DeviceMode.AUTO),
    BATCH(BackendPreference.UDP, DeviceMode.AUTO),
    CHANNEL(BackendPreference.UDP, DeviceMode.AUTO);

    private final BackendPreference backend;
    private final DeviceMode mode;

    Engine(BackendPreference backend, DeviceMode mode) {
      this.backend = backend;
      this.mode = mode;
    }

    PacketEngine open() {
      return this == CHANNEL
          ? new ChannelEngine(EngineOptions.DEFAULT)
          : PacketEngines.open(
              Selection.automatic(Endpoint.parse("0.0.0.0:0"))
                  .withPreference(backend)
                  .withXdpMode(mode)
                  .withInterface("v0"));
    }

    /// Returns a burst size that the receive buffer is certain to hold. The buffer of a JDK socket
    /// is capped by `net.core.rmem_max`, while the other backends can exceed that limit.
    int safeBurst() {
      return this == CHANNEL ? 50 : BURST_DATAGRAMS;
    }
  }

  /// Creates two hosts (network namespaces) that are connected by the veth pair `v0`. The left host
  /// runs the engine under test, and has the addresses 10.77.0.1 and fd77::1. The right host runs
  /// the clients.
  private static VirtualHosts hosts(VirtualHosts.Options linkOptions) {
    return VirtualHosts.create("packet-host", linkOptions);
  }

  @ParameterizedTest
  @EnumSource
  void repliesFromRequestDestinationAddress(Engine engine) {
    VirtualHosts hosts = hosts(VirtualHosts.Options.standard());
    hosts.left().ip("addr", "add", "10.77.0.11/24", "dev", "v0");
    hosts.left().ip("addr", "add", "10.99.0.1/32", "dev", "lo");
    hosts.right().ip("route", "add", "10.99.0.1", "via", "10.77.0.1");
    hosts.left().ip("-6", "addr", "add", "fd77::11/64", "dev", "v0", "nodad");
    try (var lab = new EchoLab(hosts, engine::open)) {
      PacketPort ipv4 = lab.openEcho("0.0.0.0");
      for (String server : new String[] {"10.77.0.1", "10.77.0.11", "10.99.0.1"}) {
        lab.roundTrip(lab.client("0.0.0.0", server), server, 20);
      }
      assertEquals(60, ipv4.counters().received());
      // Add an address while the port is open. The first replies may still have another source
      // address, so warm up first.
      hosts.left().ip("addr", "add", "10.77.0.12/24", "dev", "v0");
      lab.warmUp("10.77.0.12");
      lab.roundTrip(lab.client("0.0.0.0", "10.77.0.12"), "10.77.0.12", 20);
      ipv4.close();
      PacketPort ipv6 = lab.openEcho("::");
      for (String server : new String[] {"fd77::1", "fd77::11"}) {
        lab.roundTrip(lab.client("::", server), server, 20);
      }
      assertEquals(40, ipv6.counters().received());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "XDP_NATIVE, 1",
    "XDP_NATIVE, 8",
    "XDP_NATIVE, 64",
    "XDP_GENERIC, 1",
    "XDP_GENERIC, 64",
    "IO_URING, 1",
    "IO_URING, 64",
    "BATCH, 1",
    "BATCH, 64",
    "CHANNEL, 1",
    "CHANNEL, 64"
  })
  void absorbsSinglePeerBurstWithAnyQueueCount(Engine engine, int queues) {
    try (var lab =
        new EchoLab(hosts(VirtualHosts.Options.standard().withQueues(queues)), engine::open)) {
      PacketPort receiver = lab.open("10.77.0.1", (_, _) -> {});
      PacketPort sender = lab.client("0.0.0.0", "10.77.0.1");
      // Send one datagram to resolve the neighbor first, because the kernel queues only part of a
      // burst while ARP is pending.
      EchoLab.send(sender, "10.77.0.1");
      lab.drive(() -> receiver.counters().received() == 1, "the first datagram");
      for (int sent = 0; sent < BURST_DATAGRAMS; ) {
        for (int i = 0; i < engine.safeBurst(); i++, sent++) {
          EchoLab.send(sender, "10.77.0.1");
        }
        // Send the whole burst without polling the receiver.
        while (sender.queued() > 0) {
          int _ = sender.flush();
        }
        int expectedCount = sent + 1;
        lab.drive(() -> receiver.counters().received() >= expectedCount, "the whole burst");
      }
      assertEquals(BURST_DATAGRAMS + 1, receiver.counters().received());
    }
  }

  @ParameterizedTest
  @EnumSource
  void gsoPacketsFromLocalSenderAreSegmented(Engine engine) {
    // The options are one queue, MTU 1500, IPv6 and transmit checksum offload. With that offload, a
    // sender on the same machine passes unsegmented GSO packets with incomplete checksums.
    try (var lab =
        new EchoLab(hosts(new VirtualHosts.Options(1, 1500, true, true)), engine::open)) {
      for (String address : new String[] {"10.77.0.1", "fd77::1"}) {
        Set<Integer> lengths = new HashSet<>();
        PacketPort port = lab.open(address, (_, datagram) -> lengths.add(datagram.length()));
        PacketPort client = lab.client(address.contains(":") ? "::" : "0.0.0.0", address);
        for (int i = 0; i < 60; i++) {
          EchoLab.send(client, address);
        }
        lab.drive(() -> port.counters().received() >= 60, "60 separate datagrams");
        assertEquals(1, lengths.size(), lengths::toString);
        port.close();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void keepsWorkingWhileForeignXdpProgramIsAttached(Engine engine) {
    VirtualHosts hosts = hosts(VirtualHosts.Options.standard());
    try (var lab = new EchoLab(hosts, engine::open)) {
      PacketPort port = lab.openEcho("0.0.0.0");
      PacketPort client = lab.client("0.0.0.0", "10.77.0.1");
      lab.roundTrip(client, "10.77.0.1", 20);
      if (engine.backend == BackendPreference.AF_XDP) {
        // An interface can have only one XDP program, so detach the engine's program first.
        ForeignProgram.detachAny(hosts.left());
      }
      try (var _ = ForeignProgram.attach(hosts.left(), XdpMode.GENERIC)) {
        lab.roundTrip(client, "10.77.0.1", 20);
      }
      lab.roundTrip(client, "10.77.0.1", 20);
      assertEquals(60, port.counters().received());
    }
  }
}
