package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.FilteringHandler;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.header.FrameHeader;
import org.vexor.packet.xdp.header.HeaderWriter;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Checks that traffic which is not for an AF_XDP port still reaches the kernel, that AF_XDP
/// accepts VLAN-tagged frames, and that it counts malformed frames as drops.
///
/// The fixture joins two virtual hosts by a veth pair, named `v0` at both ends. The left host runs
/// the AF_XDP engine, and the right host is its peer.
@RequiresRoot
final class XdpCoexistenceTest {
  @ParameterizedTest
  @EnumSource(names = {"NATIVE", "GENERIC"})
  void otherTrafficReachesKernel(DeviceMode mode) throws IOException {
    try (XdpLab lab = new XdpLab(mode)) {
      Host left = lab.hosts().left();
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 7300);
      // The pings also test ARP and IPv6 neighbor discovery.
      lab.hosts().right().run("ping", "-c", "1", "-W", "5", left.ipv4());
      lab.hosts().right().run("ping", "-c", "1", "-W", "5", left.ipv6());
      var tcpAddress = new InetSocketAddress(left.ipv4(), 7300);
      var udpAddress = new InetSocketAddress(left.ipv4(), 7301);
      ServerSocketChannel server;
      DatagramChannel receiver;
      try (var _ = NetworkNamespace.enter(left.path())) {
        server = ServerSocketChannel.open().bind(tcpAddress);
        receiver = DatagramChannel.open().bind(udpAddress);
      }
      SocketChannel client;
      DatagramChannel sender;
      try (var _ = NetworkNamespace.enter(lab.hosts().right().path())) {
        client = SocketChannel.open(tcpAddress);
        sender = DatagramChannel.open();
      }
      try (server;
          receiver;
          client;
          sender;
          SocketChannel accepted = server.accept()) {
        client.write(ByteBuffer.wrap(new byte[100_000]));
        ByteBuffer stream = ByteBuffer.allocate(100_000);
        while (stream.hasRemaining()) {
          assertTrue(accepted.read(stream) > 0);
        }
        sender.send(ByteBuffer.wrap(new byte[17]), udpAddress);
        ByteBuffer datagram = ByteBuffer.allocate(100);
        receiver.receive(datagram);
        assertEquals(17, datagram.position());
        // Lower the sender's MTU, so that the next datagram is fragmented. The kernel reassembles
        // it, and delivers it to the AF_XDP port's kernel socket.
        lab.hosts().right().ip("link", "set", "v0", "mtu", "600");
        byte[] large = new byte[1400];
        Arrays.fill(large, (byte) 'f');
        sender.send(ByteBuffer.wrap(large), new InetSocketAddress(left.ipv4(), 7300));
        String text = new String(large, StandardCharsets.US_ASCII);
        lab.await(() -> lab.received().contains(text), "the reassembled datagram is received");
        assertEquals(1, XdpLab.socketCounters(xdpPort).received());
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NATIVE", "GENERIC"})
  void acceptsVlanTagAndCountsMalformedFrames(DeviceMode mode) {
    try (XdpLab lab = new XdpLab(mode);
        RawSender rawSender = new RawSender(lab.hosts().right())) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 7400);
      byte[] frame = buildFrame(lab, xdpPort, "plain");
      rawSender.send(frame);
      lab.await(() -> lab.received().contains("plain"), "the untagged frame is received");
      rawSender.send(withVlanTag(buildFrame(lab, xdpPort, "tagged")));
      lab.await(() -> lab.received().contains("tagged"), "the VLAN-tagged frame is received");
      // The XDP program does not validate lengths and checksums; the parser does. Byte 38 is part
      // of the UDP length, and byte 24 is part of the IPv4 header checksum.
      byte[] badLength = frame.clone();
      badLength[38] = 1;
      rawSender.send(badLength);
      byte[] badChecksum = frame.clone();
      badChecksum[24]++;
      rawSender.send(badChecksum);
      lab.await(
          () -> lab.xdp().counters().dropped(DropReason.RECEIVE_MALFORMED) == 2,
          "both malformed frames are counted");
      assertEquals(2, xdpPort.counters().received());
      assertEquals(0, lab.socketEngine().counters().received());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NATIVE", "GENERIC"})
  void aWrongUdpChecksumReachesAFilterButNoHandler(DeviceMode mode) {
    try (XdpLab lab = new XdpLab(mode);
        RawSender rawSender = new RawSender(lab.hosts().right())) {
      List<String> accepted = new ArrayList<>();
      var filter =
          new FilteringHandler() {
            @Override
            public boolean accepts(PacketPort port, Datagram datagram) {
              return datagram.toByteArray()[0] != 'j';
            }

            @Override
            public void onAccepted(PacketPort port, Datagram datagram) {
              accepted.add(new String(datagram.toByteArray(), StandardCharsets.US_ASCII));
            }
          };
      PacketPort plain = lab.openXdpPort("0.0.0.0", 7400);
      PacketPort filtered =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () -> lab.xdp().open(PortOptions.bind(Endpoint.parse("0.0.0.0:7401")), filter));
      for (PacketPort port : List.of(plain, filtered)) {
        for (String text : List.of("junk", "corrupted")) {
          byte[] frame = buildFrame(lab, port, text);
          frame[frame.length - 1]++;
          rawSender.send(frame);
          rawSender.send(withVlanTag(frame));
        }
        rawSender.send(buildFrame(lab, port, "intact"));
      }
      lab.await(() -> !accepted.isEmpty(), "the last datagram is received");
      assertEquals(List.of("intact"), accepted);
      assertEquals(List.of("intact"), List.copyOf(lab.received()));
      assertEquals(6, lab.xdp().counters().dropped(DropReason.RECEIVE_MALFORMED));
      assertEquals(1, plain.counters().received());
      assertEquals(3, filtered.counters().received(), "the filter counts what it rejects");
    }
  }

  @Test
  void onlyAPortThatSkipsChecksumsGetsADamagedDatagram() {
    try (XdpLab lab = new XdpLab(DeviceMode.GENERIC);
        RawSender rawSender = new RawSender(lab.hosts().right())) {
      PacketPort verifying = lab.openXdpPort("0.0.0.0", 7400);
      PacketPort skipping = lab.openXdpPort("0.0.0.0", 7401);
      skipping.skipChecksums();
      for (PacketPort port : List.of(verifying, skipping, verifying, skipping)) {
        byte[] frame = buildFrame(lab, port, "text 1");
        frame[frame.length - 1]++;
        rawSender.send(frame);
        rawSender.send(withVlanTag(frame));
      }
      lab.await(() -> skipping.counters().received() == 4, "the last datagram is received");
      assertEquals(Collections.nCopies(4, "text 2"), lab.received());
      assertEquals(4, verifying.counters().dropped(DropReason.RECEIVE_MALFORMED));
    }
  }

  /// Returns a copy of a frame with an 802.1Q tag (type 0x8100, VLAN 5) inserted after the 12 bytes
  /// of MAC addresses.
  private static byte[] withVlanTag(byte[] frame) {
    byte[] tagged = new byte[frame.length + 4];
    System.arraycopy(frame, 0, tagged, 0, 12);
    tagged[12] = (byte) 0x81;
    tagged[15] = 5;
    System.arraycopy(frame, 12, tagged, 16, frame.length - 12);
    return tagged;
  }

  /// Builds an Ethernet frame with an IPv4 UDP datagram from the right host to a port of the left
  /// host.
  private static byte[] buildFrame(XdpLab lab, PacketPort to, String text) {
    MemorySegment memory = Arena.ofAuto().allocate(256);
    byte[] payload = text.getBytes(StandardCharsets.US_ASCII);
    MemorySegment.copy(
        payload, 0, memory, ValueLayout.JAVA_BYTE, HeaderWriter.HEADROOM_BYTES, payload.length);
    Endpoint target = lab.endpointOf(lab.hosts().left().ipv4(), to);
    Endpoint source = XdpLab.endpoint(lab.hosts().right().ipv4(), 9);
    var header = new FrameHeader();
    header.set(
        mac(lab.hosts().left()),
        mac(lab.hosts().right()),
        target.high(),
        target.low(),
        source.high(),
        source.low());
    new HeaderWriter(false, 0, 0, source.port())
        .write(memory, HeaderWriter.HEADROOM_BYTES, payload.length, header, target.port());
    int headerBytes = HeaderWriter.frameBytes(true);
    return memory
        .asSlice(HeaderWriter.HEADROOM_BYTES - headerBytes, headerBytes + payload.length)
        .toArray(ValueLayout.JAVA_BYTE);
  }

  private static long mac(Host host) {
    long mac = 0;
    for (byte octet : host.mac()) {
      mac = mac << 8 | (octet & 0xff);
    }
    return mac;
  }
}
