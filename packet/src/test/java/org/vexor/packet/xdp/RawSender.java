package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.vexor.linux.xdp.BindMode;
import org.vexor.linux.xdp.XdpSocket;
import org.vexor.linux.xdp.XdpSocketOptions;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Sends raw Ethernet frames from a virtual host, through an AF_XDP socket on queue 0 of its
/// interface `v0`. No other AF_XDP socket may be bound to that queue.
final class RawSender implements AutoCloseable {
  private static final int FRAMES = 16;
  private static final int FRAME_BYTES = 2048;

  /// The size of the fill, completion and TX rings. The RX ring has size 0, as nothing is received.
  private static final int RING_ENTRIES = 8;

  private final XdpSocket socket;

  RawSender(Host host) {
    var options =
        new XdpSocketOptions(FRAMES, FRAME_BYTES, RING_ENTRIES, RING_ENTRIES, 0, RING_ENTRIES);
    socket =
        XdpLab.inNamespace(
            host,
            () -> {
              XdpSocket opened = XdpSocket.open(options);
              opened.bind(host.interfaceIndex(), 0, BindMode.COPY);
              return opened;
            });
  }

  void send(byte[] frame) {
    MemorySegment.copy(frame, 0, socket.umem().segment(), ValueLayout.JAVA_BYTE, 0, frame.length);
    if (socket.transmit().reserve(1) != 1) {
      throw new AssertionError("the TX ring is full");
    }
    socket.transmit().put(0, 0, frame.length);
    socket.transmit().submit(1);
    int errno = -socket.wakeTransmit();
    if (errno != 0 || socket.transmit().pending() > 0) {
      throw new AssertionError(
          errno != 0 ? "cannot send: errno " + errno : "the frame is still on the TX ring");
    }
    Await.until("the frame to complete", () -> socket.completion().available(1) > 0);
    socket.completion().release(1);
  }

  @Override
  public void close() {
    socket.close();
  }
}
