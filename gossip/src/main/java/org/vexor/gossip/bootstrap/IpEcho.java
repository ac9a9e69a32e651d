package org.vexor.gossip.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.packet.Endpoint;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;

/// The wire format of the IP echo protocol (agave net-utils/src/ip_echo_server.rs).
final class IpEcho {
  /// The size of a request: a header of four zero bytes, four TCP ports, four UDP ports and a
  /// newline.
  static final int REQUEST_BYTES = 4 + 8 + 8 + 1;

  /// The size of a response: a header of four zero bytes, an IPv6 address with its family tag, and
  /// an optional u16 shred version. Shorter responses are padded.
  static final int RESPONSE_BYTES = 4 + 20 + 3;

  /// The number of port entries per protocol (TCP, UDP) in a request.
  static final int PORTS = 4;

  private static final int IPV4 = 0;
  private static final int IPV6 = 1;

  private IpEcho() {}

  /// Returns a request without ports to probe.
  static byte[] request() {
    byte[] request = new byte[REQUEST_BYTES];
    request[REQUEST_BYTES - 1] = '\n';
    return request;
  }

  /// Returns a request that asks the server to send one datagram to each of `udpPorts`, of which
  /// there may be at most [#PORTS].
  static byte[] request(List<Integer> udpPorts) {
    if (udpPorts.size() > PORTS) {
      throw new IllegalArgumentException("an IP echo probes at most 4 ports, got " + udpPorts);
    }
    byte[] request = request();
    var out = new WireWriter(request);
    out.u32(0).u64(0);
    udpPorts.forEach(out::u16);
    return request;
  }

  /// The ports that a client wants probed; 0 marks an unused entry.
  record Ports(List<Integer> tcp, List<Integer> udp) {}

  /// Decodes a request; empty if it is malformed.
  static Optional<Ports> readRequest(byte[] bytes) {
    var in = new WireReader(bytes);
    boolean valid = in.u32() == 0;
    List<Integer> tcp = ports(in);
    List<Integer> udp = ports(in);
    valid &= in.u8() == '\n';
    in.expectEnd();
    return valid && in.ok() ? Optional.of(new Ports(tcp, udp)) : Optional.empty();
  }

  private static List<Integer> ports(WireReader in) {
    var ports = new ArrayList<Integer>(PORTS);
    for (int i = 0; i < PORTS; i++) {
      ports.add(in.u16());
    }
    return ports;
  }

  /// Encodes a response, padded to [#RESPONSE_BYTES].
  static byte[] response(EchoAnswer answer) {
    byte[] bytes = new byte[RESPONSE_BYTES];
    var out = new WireWriter(bytes);
    IpAddress address = answer.address();
    out.u32(0).u32(address.ipv6() ? IPV6 : IPV4);
    if (address.ipv6()) {
      out.u64(Long.reverseBytes(address.high())).u64(Long.reverseBytes(address.low()));
    } else {
      out.u32(Integer.reverseBytes((int) address.low()));
    }
    out.option(answer.shredVersion().isPresent());
    answer.shredVersion().ifPresent(out::u16);
    return bytes;
  }

  /// Decodes a response, ignoring trailing padding; empty if it is malformed.
  static Optional<EchoAnswer> readResponse(byte[] bytes) {
    var in = new WireReader(bytes);
    boolean valid = in.u32() == 0;
    int family = in.u32();
    IpAddress address;
    if (family == IPV6) {
      long high = Long.reverseBytes(in.u64());
      address = new IpAddress(high, Long.reverseBytes(in.u64()), true);
    } else {
      valid &= family == IPV4;
      address = new IpAddress(0, Endpoint.ipv4Low(Integer.reverseBytes(in.u32())), false);
    }
    boolean hasVersion = in.remaining() > 0 && in.option();
    OptionalInt version = hasVersion ? OptionalInt.of(in.u16()) : OptionalInt.empty();
    return valid && in.ok() ? Optional.of(new EchoAnswer(address, version)) : Optional.empty();
  }
}
