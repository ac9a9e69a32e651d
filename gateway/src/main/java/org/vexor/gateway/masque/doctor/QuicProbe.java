package org.vexor.gateway.masque.doctor;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import jdk.net.ExtendedSocketOptions;

/// Probes a UDP port for QUIC without a handshake: a server responds to an unknown version with
/// Version Negotiation (RFC 9000 §6.1, RFC 8999 §6). Unfragmented probes of several sizes measure
/// the path MTU.
public final class QuicProbe {
  /// A reserved version of the pattern 0x?a?a?a?a (RFC 9000 §15).
  private static final int RESERVED_VERSION = 0x1a2a3a4a;

  /// Long header, type Initial.
  private static final byte FIRST_BYTE = (byte) 0xc0;

  private static final int ID_BYTES = 8;

  /// A server may ignore smaller packets (RFC 9000 §14.1).
  private static final int MIN_BYTES = 1_200;

  /// UDP payload sizes: a full Ethernet frame, common tunnel MTUs, Firefox's size and QUIC's
  /// minimum.
  private static final int[] SIZES_V4 = {1_472, 1_452, 1_412, 1_380, 1_350, 1_299, MIN_BYTES};

  private static final int[] SIZES_V6 = {1_452, 1_412, 1_380, 1_350, 1_299, MIN_BYTES};
  private static final int ROUNDS = 3;
  private static final int MAX_RESPONSE_BYTES = 2_048;

  /// The result of a probe.
  sealed interface Outcome {
    /// A QUIC server responded.
    ///
    /// @param roundTripNs of the first response
    /// @param largestBytes the largest UDP payload that got a response
    record Answers(long roundTripNs, int largestBytes) implements Outcome {}

    /// The host responded with ICMP port unreachable.
    record Refused() implements Outcome {}

    /// No response.
    record Silent() implements Outcome {}

    /// The probe could not be sent.
    record Unsent(String reason) implements Outcome {}
  }

  private final int[] sizes;
  private final boolean[] answered;
  private final byte[] connectionId;
  private final long startNs = System.nanoTime();
  private long firstAnswerNs = -1;

  private QuicProbe(int[] sizes) {
    this.sizes = sizes;
    answered = new boolean[sizes.length];
    connectionId = new byte[ID_BYTES];
    RandomGenerator.getDefault().nextBytes(connectionId);
  }

  /// Sends probes, and blocks for at most `timeout`.
  static Outcome probe(InetSocketAddress to, Duration timeout) {
    return probe(to, to.getAddress() instanceof Inet4Address ? SIZES_V4 : SIZES_V6, timeout);
  }

  /// Returns why no QUIC server responds at `to`, or empty if one does. Blocks for at most
  /// `timeout`.
  public static Optional<String> failure(InetSocketAddress to, Duration timeout) {
    return switch (probe(to, new int[] {MIN_BYTES}, timeout)) {
      case Outcome.Answers _ -> Optional.empty();
      case Outcome.Refused _ -> Optional.of("port unreachable");
      case Outcome.Silent _ -> Optional.of("no response");
      case Outcome.Unsent(String reason) -> Optional.of(reason);
    };
  }

  private static Outcome probe(InetSocketAddress to, int[] sizes, Duration timeout) {
    var probe = new QuicProbe(sizes);
    try (var socket = new DatagramSocket()) {
      forbidFragments(socket);
      socket.connect(to);
      for (int round = 0; round < ROUNDS && !probe.allAnswered(); round++) {
        probe.send(socket);
        probe.receive(socket, timeout.dividedBy(ROUNDS));
      }
      return probe.outcome();
    } catch (PortUnreachableException _) {
      return new Outcome.Refused();
    } catch (IOException e) {
      return new Outcome.Unsent(String.valueOf(e.getMessage()));
    }
  }

  private static void forbidFragments(DatagramSocket socket) throws IOException {
    if (socket.supportedOptions().contains(ExtendedSocketOptions.IP_DONTFRAGMENT)) {
      socket.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
    }
  }

  private boolean allAnswered() {
    for (boolean each : answered) {
      if (!each) {
        return false;
      }
    }
    return true;
  }

  /// Sends the smallest first, since it is the most likely to get a response.
  private void send(DatagramSocket socket) throws IOException {
    for (int i = sizes.length - 1; i >= 0; i--) {
      if (!answered[i]) {
        byte[] packet = packet(i);
        try {
          socket.send(new DatagramPacket(packet, packet.length));
        } catch (PortUnreachableException e) {
          throw e;
        } catch (IOException e) {
          // Larger probes may exceed the local MTU; only a failure of the smallest is an error.
          if (sizes[i] == MIN_BYTES) {
            throw e;
          }
        }
      }
    }
  }

  /// Encodes the index of the size in the source connection ID, which the response echoes.
  private byte[] packet(int sizeIndex) {
    var packet = ByteBuffer.allocate(sizes[sizeIndex]);
    packet.put(FIRST_BYTE).putInt(RESERVED_VERSION);
    packet.put((byte) ID_BYTES).put(connectionId);
    packet.put((byte) ID_BYTES).put(sourceId(sizeIndex));
    return packet.array();
  }

  private byte[] sourceId(int sizeIndex) {
    byte[] connectionIdBytes = connectionId.clone();
    connectionIdBytes[ID_BYTES - 1] = (byte) sizeIndex;
    return connectionIdBytes;
  }

  private void receive(DatagramSocket socket, Duration timeout) throws IOException {
    long untilNs = System.nanoTime() + timeout.toNanos();
    var packet = new DatagramPacket(new byte[MAX_RESPONSE_BYTES], MAX_RESPONSE_BYTES);
    for (long leftNs = timeout.toNanos();
        leftNs > 0 && !allAnswered();
        leftNs = untilNs - System.nanoTime()) {
      socket.setSoTimeout((int) Math.max(1, Duration.ofNanos(leftNs).toMillis()));
      packet.setLength(MAX_RESPONSE_BYTES);
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException _) {
        return;
      }
      answeredSizeIndex(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()))
          .ifPresent(
              sizeIndex -> {
                answered[sizeIndex] = true;
                if (firstAnswerNs < 0) {
                  firstAnswerNs = System.nanoTime();
                }
              });
    }
  }

  /// The size index of the probe that a Version Negotiation packet responds to; empty for any other
  /// packet.
  private OptionalInt answeredSizeIndex(ByteBuffer packet) {
    int needed = 1 + Integer.BYTES + 2 * (1 + ID_BYTES);
    if (packet.remaining() < needed || packet.get() >= 0 || packet.getInt() != 0) {
      return OptionalInt.empty();
    }
    byte[] to = connectionIdBytes(packet);
    byte[] from = connectionIdBytes(packet);
    int sizeIndex = to.length == ID_BYTES ? to[ID_BYTES - 1] : -1;
    boolean ours =
        sizeIndex >= 0
            && sizeIndex < sizes.length
            && Arrays.equals(to, sourceId(sizeIndex))
            && Arrays.equals(from, connectionId);
    return ours ? OptionalInt.of(sizeIndex) : OptionalInt.empty();
  }

  private static byte[] connectionIdBytes(ByteBuffer packet) {
    int length = packet.get();
    var connectionIdBytes = new byte[length == ID_BYTES ? ID_BYTES : 0];
    packet.get(connectionIdBytes);
    return connectionIdBytes;
  }

  private Outcome outcome() {
    for (int i = 0; i < sizes.length; i++) {
      if (answered[i]) {
        return new Outcome.Answers(firstAnswerNs - startNs, sizes[i]);
      }
    }
    return new Outcome.Silent();
  }
}
