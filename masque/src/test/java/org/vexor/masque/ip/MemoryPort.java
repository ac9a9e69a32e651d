package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.packet.EngineThread;

/// An in-memory [IpPort] that stands in for a TUN device. A test uses it to inject packets into a
/// tunnel, and to collect the packets that come out.
final class MemoryPort implements IpPort {
  private final CompletableFuture<Receiver> receiver = new CompletableFuture<>();
  private final BlockingQueue<ByteBuf> packetsFromTunnel = new LinkedBlockingQueue<>();

  @Override
  public void start(Receiver packetReceiver, Optional<EngineThread> engineThread) {
    receiver.complete(packetReceiver);
  }

  @Override
  public void send(ByteBuf packet) {
    packetsFromTunnel.add(packet.copy());
  }

  /// Injects a packet as if the host had sent it.
  void inject(ByteBuf packet) {
    receiver.join().packet(packet);
  }

  /// Waits for the next packet that has come out of the tunnel.
  ByteBuf next() throws InterruptedException {
    ByteBuf next = packetsFromTunnel.poll(20, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("no packet was received");
    }
    return next;
  }

  boolean isEmpty() {
    return packetsFromTunnel.isEmpty();
  }

  @Override
  public void close() {}
}
