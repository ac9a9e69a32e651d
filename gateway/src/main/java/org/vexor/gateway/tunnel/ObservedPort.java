package org.vexor.gateway.tunnel;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.gateway.masque.RequestHealth;
import org.vexor.masque.ip.packet.IcmpError;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.packet.EngineThread;

/// Observes whether the packets of an IP tunnel get responses. A proxy that cannot forward them
/// returns only ICMP errors, or nothing. While responses arrive, one packet per [#poll] is parsed.
/// One thread calls [#poll]; the rest is thread-safe.
final class ObservedPort implements IpPort {
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int PORTS_BYTES = 4;

  private final IpPort port;
  private final Consumer<String> onRequest;
  private volatile boolean hasResponse;
  private volatile boolean isSilent = true;
  private long responses;

  /// @param onRequest called, while no responses arrive, for each packet that expects one. The
  ///   argument identifies its flow.
  ObservedPort(IpPort port, Consumer<String> onRequest) {
    this.port = port;
    this.onRequest = onRequest;
  }

  /// Returns a counter that grows if a packet other than an ICMP error has arrived.
  long poll() {
    isSilent = !hasResponse;
    if (hasResponse) {
      hasResponse = false;
      responses++;
    }
    return responses;
  }

  @Override
  public void start(Receiver receiver, Optional<EngineThread> engineThread) {
    port.start(
        packet -> {
          if (isSilent && !hasResponse) {
            observeRequest(packet);
          }
          receiver.packet(packet);
        },
        engineThread);
  }

  private void observeRequest(ByteBuf packet) {
    var header = new IpHeader();
    if (!isUnicastData(packet, header)) {
      return;
    }
    int ports = packet.readerIndex() + header.payloadOffset();
    String host = header.targetHigh() + ":" + header.targetLow();
    if (header.isIcmp()) {
      onRequest.accept(host);
    } else if (ports + PORTS_BYTES <= packet.writerIndex()
        && (header.protocol() == TCP
            || (header.protocol() == UDP
                && packet.getUnsignedShort(ports + Short.BYTES) == RequestHealth.DNS_PORT))) {
      onRequest.accept(host + " from port " + packet.getUnsignedShort(ports));
    }
  }

  @Override
  public void send(ByteBuf packet) {
    observeResponse(packet);
    port.send(packet);
  }

  @Override
  public void write(ByteBuf packet) {
    observeResponse(packet);
    port.write(packet);
  }

  @Override
  public void flush() {
    port.flush();
  }

  private void observeResponse(ByteBuf packet) {
    if (!hasResponse && isUnicastData(packet, new IpHeader())) {
      hasResponse = true;
    }
  }

  private static boolean isUnicastData(ByteBuf packet, IpHeader header) {
    return header.read(packet)
        && !header.hasLinkLocalDestination()
        && IcmpError.isAllowed(packet, header);
  }

  @Override
  public void close() {
    port.close();
  }
}
