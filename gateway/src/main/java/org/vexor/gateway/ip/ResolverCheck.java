package org.vexor.gateway.ip;

import static org.vexor.gateway.masque.RequestHealth.DNS_PORT;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.vexor.gateway.host.HostState;

/// Fails while the host's DNS queries get no response through the tunnel. Unanswered queries alone
/// do not show that: they may be for another server, and a local resolver backs off. So they start
/// probes of all listed servers, which continue until one succeeds. Not thread-safe.
final class ResolverCheck implements HostState.Setting {
  private static final int HEADER_BYTES = 12;
  private static final int NAME_ERROR = 3;
  private static final int MAX_RESPONSES = 64;

  private final List<InetAddress> tunnelServers;
  private final BooleanSupplier isConnected;
  private final BooleanSupplier hasOnlyUnansweredQueries;

  /// Open while probes are being sent.
  private Optional<DatagramSocket> socket = Optional.empty();

  ResolverCheck(
      List<InetAddress> tunnelServers,
      BooleanSupplier isConnected,
      BooleanSupplier hasOnlyUnansweredQueries) {
    this.tunnelServers = tunnelServers;
    this.isConnected = isConnected;
    this.hasOnlyUnansweredQueries = hasOnlyUnansweredQueries;
  }

  @Override
  public boolean restore() throws IOException {
    if (NameServers.listed().isEmpty() || !isConnected.getAsBoolean() || hasSucceeded()) {
      close();
    } else if (socket.isPresent()) {
      NameServers.listed().forEach(this::probe);
      if (tunnelServers.isEmpty()) {
        throw new IOException(
            "they are blocked outside the tunnel; have the host's resolver use a name server that the proxy reaches");
      }
      throw new IOException(
          "no response through the tunnel from %s; check that the proxy allows that server%s"
              .formatted(
                  tunnelServers.stream()
                      .map(InetAddress::getHostAddress)
                      .collect(Collectors.joining(", ")),
                  NameServers.usesLocalResolver()
                      ? ", and that the local resolver forwards to it"
                      : ""));
    } else if (hasOnlyUnansweredQueries.getAsBoolean()) {
      socket = Optional.of(new DatagramSocket());
      socket.get().setSoTimeout(1);
      NameServers.listed().forEach(this::probe);
    }
    return false;
  }

  /// Asks for the address of a name that no cache has (RFC 1035 §4.1).
  private void probe(InetAddress server) {
    int random = ThreadLocalRandom.current().nextInt();
    ByteBuffer query = ByteBuffer.allocate(64);
    query.putShort((short) random).putShort((short) 0x0100).putShort((short) 1); // RD, one question
    query.position(HEADER_BYTES);
    for (String label : List.of("vexor-" + Integer.toHexString(random), "example", "com", "")) {
      query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
    }
    query.putShort((short) 1).putShort((short) 1); // type A, class IN
    try {
      socket
          .orElseThrow()
          .send(new DatagramPacket(query.array(), query.position(), server, DNS_PORT));
    } catch (IOException | UnsupportedAddressTypeException _) {
      // An unreachable server gives no response, which the next check reports.
    }
  }

  /// Reads the responses so far, and returns whether any came through the tunnel. A local resolver
  /// responds by itself, so its RCODE must be conclusive.
  private boolean hasSucceeded() throws IOException {
    var response = new DatagramPacket(new byte[HEADER_BYTES], HEADER_BYTES);
    try {
      for (int i = 0; i < MAX_RESPONSES && socket.isPresent(); i++) {
        socket.get().receive(response);
        int code = response.getData()[3] & 0xf;
        if (response.getPort() == DNS_PORT
            && (!response.getAddress().isLoopbackAddress() || code == 0 || code == NAME_ERROR)) {
          return true;
        }
      }
    } catch (SocketTimeoutException _) {
      // No more responses.
    }
    return false;
  }

  @Override
  public void close() {
    socket.ifPresent(DatagramSocket::close);
    socket = Optional.empty();
  }
}
