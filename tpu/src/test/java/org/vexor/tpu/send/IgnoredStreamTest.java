package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.TpuServer;

/// Sends to a leader that acknowledges no packet of one stream, because a relay drops the packets
/// of its size.
final class IgnoredStreamTest {
  private static final int LARGE_BYTES = 900;

  private volatile boolean dropsLargePackets;

  private void relay(DatagramSocket socket, InetSocketAddress server) {
    SocketAddress client = server;
    var packet = new DatagramPacket(new byte[2_048], 2_048);
    try {
      while (true) {
        packet.setLength(2_048);
        socket.receive(packet);
        boolean isFromServer = packet.getSocketAddress().equals(server);
        client = isFromServer ? client : packet.getSocketAddress();
        packet.setSocketAddress(isFromServer ? client : server);
        if (!dropsLargePackets || packet.getLength() < LARGE_BYTES) {
          socket.send(packet);
        }
      }
    } catch (IOException e) {
      assertTrue(socket.isClosed(), e::toString);
    }
  }

  @Test
  void theStreamIsResetAndSentAgainOnTheSameConnection() throws Exception {
    try (var socket = new DatagramSocket(TpuLab.anyPort());
        var lab = new TpuLab()) {
      TpuServer server = lab.server();
      Thread.ofPlatform().daemon().start(() -> relay(socket, server.localAddress()));
      var leader = new TpuTarget(Pubkey.ZERO, (InetSocketAddress) socket.getLocalSocketAddress());
      QuicSender sender = lab.sender(SenderOptions.DEFAULT.withAckTimeout(Duration.ofMinutes(1)));
      lab.send(sender, lab.transfer(leader));
      TpuLab.await("the first acknowledgement", () -> lab.events.acknowledged.get() == 1);

      dropsLargePackets = true;
      lab.send(sender, lab.transfer(leader).withSize(LARGE_BYTES));
      TpuLab.await("the large write", () -> lab.events.sent.get() == 2);
      lab.send(sender, lab.transfer(leader));
      TpuLab.await("a later transaction", () -> lab.events.acknowledged.get() == 2);
      assertTrue(lab.events.losses(LossReason.UNACKNOWLEDGED) > 0);

      dropsLargePackets = false;
      TpuLab.await("the large transaction", () -> lab.events.acknowledged.get() == 3);
      assertEquals(3, lab.received.count.get());
      assertEquals(1, sender.connections().count(CacheEvent.CONNECTED));
    }
  }
}
