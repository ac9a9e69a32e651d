package org.vexor.gateway.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.packet.EngineThread;

final class ObservedPortTest {
  private static final int ICMP = 1;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final String ECHO_REQUEST = "08000000";
  private static final String UNREACHABLE = "03000000";

  private final Set<String> requests = new HashSet<>();
  private IpPort.Receiver host = _ -> {};
  private final ObservedPort port =
      new ObservedPort(
          new IpPort() {
            @Override
            public void start(Receiver receiver, Optional<EngineThread> engineThread) {
              host = receiver;
            }

            @Override
            public void send(ByteBuf packet) {}

            @Override
            public void close() {}
          },
          requests::add);

  @BeforeEach
  void start() {
    port.start(_ -> {}, Optional.empty());
  }

  private static ByteBuf packet(String destination, int protocol, String payloadHex) {
    byte[] payload = HexFormat.of().parseHex(payloadHex);
    return Unpooled.buffer()
        .writeShort(0x4500)
        .writeShort(20 + payload.length)
        .writeInt(0)
        .writeByte(64)
        .writeByte(protocol)
        .writeShort(0)
        .writeBytes(InetAddress.ofLiteral("192.0.2.99").getAddress())
        .writeBytes(InetAddress.ofLiteral(destination).getAddress())
        .writeBytes(payload);
  }

  @Test
  void anIcmpErrorIsNoResponse() {
    port.send(packet("192.0.2.1", ICMP, UNREACHABLE));
    assertEquals(0, port.poll());
    port.send(packet("192.0.2.1", UDP, "0035c000"));
    assertEquals(1, port.poll());
    assertEquals(1, port.poll());
  }

  @Test
  void eachFlowIsOneRequest() {
    host.packet(packet("192.0.2.1", TCP, "c0000050"));
    host.packet(packet("192.0.2.1", TCP, "c0000050"));
    assertEquals(1, requests.size());
    host.packet(packet("192.0.2.1", TCP, "c0010050"));
    host.packet(packet("192.0.2.2", ICMP, ECHO_REQUEST));
    host.packet(packet("192.0.2.1", UDP, "c0020035"));
    host.packet(packet("192.0.2.1", UDP, "c0030035"));
    assertEquals(5, requests.size());
  }

  @Test
  void oneWayAndTruncatedPacketsAreNoRequests() {
    host.packet(packet("192.0.2.1", UDP, "c0000202"));
    host.packet(packet("192.0.2.1", UDP, "c000"));
    host.packet(packet("192.0.2.1", ICMP, UNREACHABLE));
    host.packet(packet("224.0.0.1", ICMP, ECHO_REQUEST));
    assertEquals(Set.of(), requests);
  }

  @Test
  void requestsAreObservedOnlyAfterAnIntervalWithoutAResponse() {
    port.send(packet("192.0.2.1", TCP, "0050c000"));
    assertEquals(1, port.poll());
    host.packet(packet("192.0.2.1", TCP, "c0000050"));
    assertEquals(0, requests.size());
    assertEquals(1, port.poll());
    host.packet(packet("192.0.2.1", TCP, "c0000050"));
    assertEquals(1, requests.size());
  }
}
