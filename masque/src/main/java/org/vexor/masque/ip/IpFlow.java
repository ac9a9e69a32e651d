package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.vexor.masque.capsule.CapsuleParser;
import org.vexor.masque.capsule.CapsuleReceiver;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;

/// Carries the packets and control capsules of a CONNECT-IP stream (RFC 9484 §4.7, §6), on both the
/// client and the proxy. IP packets are framed like UDP payloads, so they are delegated to a
/// [UdpFlow]. Confined to the stream's event loop.
public final class IpFlow implements StreamListener {
  private final UdpFlow packets;
  private final IpFlowHandler handler;
  private final CapsuleParser controlParser;

  /// Creates a flow. The caller must make it the stream's listener.
  ///
  /// @param counters the counters to update, which happens on the stream's event loop
  public IpFlow(RequestStream stream, IpFlowHandler handler, FlowCounters counters) {
    this.handler = handler;
    packets = new UdpFlow(stream, handler, counters);
    controlParser =
        new CapsuleParser(
            stream.allocator(), new ControlCapsuleHandler(), IpCapsule.MAX_VALUE_BYTES);
  }

  /// Returns the underlying flow. Use it to start receiving datagrams, to send packets and to close
  /// the tunnel.
  public UdpFlow packets() {
    return packets;
  }

  /// Sends and flushes a control capsule. Does nothing if the tunnel is closed.
  public void send(IpCapsule capsule) {
    if (packets.isOpen()) {
      packets.stream().write(capsule.encode(packets.stream().allocator()));
      packets.stream().flush();
    }
  }

  @Override
  public void data(ByteBuf bytes) {
    // The bytes are parsed twice: here for control capsules, and then by the UdpFlow for DATAGRAM
    // capsules. Control capsules come first, because their addresses and routes apply to the
    // packets.
    if (packets.isOpen() && !controlParser.parse(bytes.duplicate())) {
      packets.abort(StreamError.MESSAGE, "a malformed address or route capsule");
    }
    packets.data(bytes);
  }

  @Override
  public void dataRead() {
    packets.dataRead();
  }

  @Override
  public void finished() {
    packets.finished();
  }

  @Override
  public void aborted(long code) {
    packets.aborted(code);
  }

  @Override
  public void writable() {
    packets.writable();
  }

  @Override
  public void maxDatagramChanged() {
    packets.maxDatagramChanged();
  }

  @Override
  public void closed() {
    controlParser.close();
    packets.closed();
  }

  private final class ControlCapsuleHandler implements CapsuleReceiver {
    @Override
    public boolean wants(long type, long lengthBytes) {
      return IpCapsule.isKnown(type);
    }

    @Override
    public boolean capsule(long type, ByteBuf value) {
      Optional<IpCapsule> parsed = IpCapsule.read(type, value);
      parsed.ifPresent(handler::capsule);
      return parsed.isPresent();
    }

    @Override
    public void skipped(long type, long lengthBytes, boolean tooLong) {
      if (tooLong) {
        packets.abort(StreamError.EXCESSIVE_LOAD, "a capsule of " + lengthBytes + " bytes");
      }
    }
  }
}
