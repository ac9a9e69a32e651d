package org.vexor.masque.ip.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.InterfaceSetup;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.EngineThread;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.quic.PortLoops;

/// Tests [TunPort] on real TUN devices. The tests are skipped if the process may not create one.
@EnabledOnOs(OS.LINUX)
final class TunPortTest {
  private static final Network LOCAL_ADDRESS = Network.parse("198.18.11.1");

  /// The prefix length of an IPv4 /24 network in IPv4-mapped IPv6 form: 96 + 24.
  private static final int PREFIX_LENGTH = 120;

  private static final int IP_AND_UDP_HEADER_BYTES = 28;

  /// A packet that the port delivered, and the name of the thread that delivered it.
  private record Arrival(String threadName, ByteBuf packet) {}

  @Test
  void receivesOnADedicatedThread() throws Exception {
    exchange((port, receiver) -> port.start(receiver, Optional.empty()), "tun-");
  }

  @Test
  void receivesOnTheEngineThread() throws Exception {
    exchangeWithEngine(new BatchEngine(EngineOptions.DEFAULT), "tunnels");
  }

  @Test
  void usesADedicatedThreadIfTheEngineCannotPollIt() throws Exception {
    exchangeWithEngine(new ChannelEngine(EngineOptions.DEFAULT), "tun-");
  }

  private static void exchangeWithEngine(PacketEngine engine, String threadName) throws Exception {
    try (PortLoops loops = PortLoops.start("tunnels", 1, () -> engine)) {
      exchange(
          (port, receiver) ->
              port.start(receiver, Optional.of(new EngineThread(engine, loops.executor()))),
          threadName);
    }
  }

  private interface PortStarter {
    void start(TunPort port, IpPort.Receiver receiver);
  }

  /// Sends UDP datagrams to an address that is routed to the TUN device, and replies to them from
  /// that address through the port. Asserts that the port delivers each datagram on a thread whose
  /// name starts with `threadName`.
  private static void exchange(PortStarter start, String threadName) throws Exception {
    BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    TunDevice device = device();
    try (var port = new TunPort(device);
        InterfaceSetup setup = InterfaceSetup.of(device.name());
        var socket = new DatagramSocket()) {
      setup.up(1_500);
      setup.addAddress(LOCAL_ADDRESS.high(), LOCAL_ADDRESS.low(), PREFIX_LENGTH);
      start.start(port, packet -> arrivals.add(arrival(packet)));
      socket.setSoTimeout(10_000);
      for (int i = 0; i < 200; i++) {
        byte[] payload = {(byte) i, 7, 7};
        socket.send(new DatagramPacket(payload, 3, InetAddress.ofLiteral("198.18.11.9"), 4_000));
        Arrival request = nextIpv4(arrivals);
        assertTrue(request.threadName().startsWith(threadName), request.threadName());
        ByteBuf packet = request.packet();
        assertEquals(IP_AND_UDP_HEADER_BYTES + 3, packet.readableBytes());
        assertEquals((byte) i, packet.getByte(IP_AND_UDP_HEADER_BYTES));
        port.send(swapSourceAndDestination(packet));
        var reply = new DatagramPacket(new byte[10], 10);
        socket.receive(reply);
        assertEquals(3, reply.getLength());
        assertEquals((byte) i, reply.getData()[0]);
      }
      assertEquals(0, port.refused());
    }
  }

  private static TunDevice device() {
    try {
      return TunDevice.open("vexor-port%d");
    } catch (KernelException e) {
      return Assumptions.abort(e.getMessage());
    }
  }

  private static Arrival arrival(ByteBuf packet) {
    return new Arrival(Thread.currentThread().getName(), Unpooled.copiedBuffer(packet));
  }

  /// Returns the next IPv4 packet, skipping the kernel's IPv6 neighbour discovery packets.
  private static Arrival nextIpv4(BlockingQueue<Arrival> arrivals) throws InterruptedException {
    Arrival next;
    do {
      next = arrivals.poll(10, TimeUnit.SECONDS);
      assertNotNull(next);
    } while (next.packet().getByte(0) >> 4 != 4);
    return next;
  }

  /// Returns a copy of a UDP packet with its source and destination addresses and ports swapped,
  /// which leaves both checksums valid.
  private static ByteBuf swapSourceAndDestination(ByteBuf packet) {
    return packet
        .copy()
        .setInt(12, packet.getInt(16))
        .setInt(16, packet.getInt(12))
        .setShort(20, packet.getShort(22))
        .setShort(22, packet.getShort(20));
  }
}
