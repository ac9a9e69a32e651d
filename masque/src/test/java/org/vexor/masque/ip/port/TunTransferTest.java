package org.vexor.masque.ip.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.tun.TunDevice;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;

/// Runs the kernel's TCP between two [TunPort]s, over a link that loses, reorders and damages
/// packets.
final class TunTransferTest {
  @ParameterizedTest
  @CsvSource({
    "198.18.12.1, 198.18.12.2, true, true",
    "198.18.12.1, 198.18.12.2, true, false",
    "198.18.12.1, 198.18.12.2, false, true",
    "fd12::1, fd12::2, true, true",
    "fd12::1, fd12::2, true, false",
    "fd12::1, fd12::2, false, true"
  })
  void everyByteArrives(String from, String to, boolean splits, boolean joins) throws Exception {
    var data = new byte[4_000_003];
    new Random(1).nextBytes(data);
    try (var hosts = VirtualHosts.create("tun-transfer");
        TunPort sending = port(hosts.left(), from, splits);
        TunPort receiving = port(hosts.right(), to, joins);
        ServerSocket server = listen(hosts.right())) {
      sending.start(new LossyLink(receiving), Optional.empty());
      receiving.start(sending::send, Optional.empty());
      var received =
          new FutureTask<>(
              () -> {
                try (Socket accepted = server.accept()) {
                  return accepted.getInputStream().readAllBytes();
                }
              });
      Thread.ofPlatform().daemon().start(received);
      try (var _ = NetworkNamespace.enter(hosts.left().path());
          var socket = new Socket()) {
        socket.connect(new InetSocketAddress(to, server.getLocalPort()), 30_000);
        socket.getOutputStream().write(data);
      }
      assertArrayEquals(data, received.get(60, TimeUnit.SECONDS));
      assertEquals(0, receiving.refused());
    }
  }

  private static TunPort port(VirtualHosts.Host host, String address, boolean hasOffloads) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      TunDevice device = hasOffloads ? TunDevice.createWithOffloads("t") : TunDevice.create("t");
      assertEquals(hasOffloads, device.hasOffloads());
      host.ip("link", "set", "dev", "t", "up");
      host.ip("address", "add", address + "/24", "dev", "t");
      return new TunPort(device);
    }
  }

  private static ServerSocket listen(VirtualHosts.Host host) throws Exception {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return new ServerSocket(0);
    }
  }

  /// Delivers packets in batches of random length.
  private static final class LossyLink implements IpPort.Receiver {
    private final Random random = new Random(2);
    private final TunPort port;
    private Optional<ByteBuf> delayed = Optional.empty();

    LossyLink(TunPort port) {
      this.port = port;
    }

    @Override
    public void packet(ByteBuf packet) {
      ByteBuf copy = Unpooled.copiedBuffer(packet);
      boolean isFull = copy.readableBytes() == 1_500;
      int chance = isFull ? random.nextInt(200) : -1;
      if (chance == 0) {
        delayed = Optional.of(copy);
      } else if (chance == 1) {
        port.write(copy.setByte(1_000, ~copy.getByte(1_000)));
      } else if (chance != 2) {
        port.write(copy);
        delayed.ifPresent(port::write);
        delayed = Optional.empty();
      }
      // TCP waits after a packet that is not full, and may wait after any other.
      if (!isFull || random.nextInt(4) == 0) {
        port.flush();
      }
    }
  }
}
