package org.vexor.gateway.ip;

import static org.vexor.gateway.masque.RequestHealth.DNS_PORT;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Queries one name server as the host's programs do, without waiting for it. Not thread-safe.
final class ResolverProbe implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ResolverProbe.class.getName());
  private static final int HEADER_BYTES = 12;
  private static final int MAX_RESPONSES = 16;

  private final InetAddress server;
  private Optional<DatagramSocket> socket = Optional.empty();
  private Optional<DnsResponseCode> error = Optional.empty();
  private boolean hasResolved;
  private boolean isPortClosed;

  ResolverProbe(InetAddress server) {
    this.server = server;
  }

  /// Asks for the address of a name that no cache has (RFC 1035 §4.1).
  void send() {
    int random = ThreadLocalRandom.current().nextInt();
    ByteBuffer query = ByteBuffer.allocate(64);
    query.putShort((short) random).putShort((short) 0x0100).putShort((short) 1); // RD, one question
    query.position(HEADER_BYTES);
    for (String label : List.of("vexor-" + Integer.toHexString(random), "example", "com", "")) {
      query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
    }
    query.putShort((short) 1).putShort((short) 1); // type A, class IN
    try {
      connected().send(new DatagramPacket(query.array(), query.position()));
    } catch (IOException | UnsupportedAddressTypeException e) {
      onFailure(e);
    }
  }

  private DatagramSocket connected() throws IOException {
    if (socket.isEmpty()) {
      socket = Optional.of(new DatagramSocket());
      socket.get().setSoTimeout(1);
    }
    if (!socket.get().isConnected()) {
      socket.get().connect(new InetSocketAddress(server, DNS_PORT));
    }
    return socket.get();
  }

  /// Reads the responses so far.
  void receive() {
    var response = new DatagramPacket(new byte[HEADER_BYTES], HEADER_BYTES);
    try {
      for (int i = 0; i < MAX_RESPONSES && !hasResolved; i++) {
        connected().receive(response);
        DnsResponseCode code = DnsResponseCode.valueOf(response.getData()[3] & 0xf);
        if (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN)) {
          hasResolved = true;
        } else {
          error = Optional.of(code);
        }
      }
    } catch (SocketTimeoutException _) {
      // No more responses.
    } catch (IOException | UnsupportedAddressTypeException e) {
      onFailure(e);
    }
  }

  /// Whether a response has said that the name exists or does not.
  boolean hasResolved() {
    return hasResolved;
  }

  private void onFailure(Exception failure) {
    isPortClosed = failure instanceof PortUnreachableException;
    LOG.log(System.Logger.Level.DEBUG, "cannot query " + server.getHostAddress(), failure);
  }

  /// The last response that was an error, such as REFUSED.
  ///
  /// @param redirectedTo the server that gets the queries in place of a remote one
  Optional<String> error(Optional<InetAddress> redirectedTo) {
    InetAddress responder = redirectedTo.filter(_ -> !server.isLoopbackAddress()).orElse(server);
    return error.map(code -> responder.getHostAddress() + " responds with " + code);
  }

  boolean hasError() {
    return error.isPresent();
  }

  /// Whether the server is a loopback address on which nothing listens.
  boolean isNotRunning() {
    return isPortClosed && server.isLoopbackAddress();
  }

  @Override
  public void close() {
    socket.ifPresent(DatagramSocket::close);
  }
}
