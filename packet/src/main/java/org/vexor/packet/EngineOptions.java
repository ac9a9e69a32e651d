package org.vexor.packet;

import org.apiguardian.api.API;

/// The buffer sizes of a [PacketEngine]. A frame is the buffer for one datagram.
///
/// @param maxPayloadBytes the largest payload that the engine's ports can send or receive. A port
///   counts the larger datagrams that it receives, and logs the first
/// @param receiveFrames the number of receive frames, including those that the application keeps
///   with [Datagram#retain]
/// @param sendFrames the capacity of each port's send queue, in datagrams of up to 2 KiB
@API(status = API.Status.STABLE)
public record EngineOptions(int maxPayloadBytes, int receiveFrames, int sendFrames) {
  /// The largest UDP payload over IPv4: 65535 minus the 20-byte IP and 8-byte UDP headers.
  public static final int MAX_UDP_PAYLOAD_BYTES = 65_507;

  /// The largest UDP payload over IPv6, whose 65535 bytes do not include the IP header.
  private static final int MAX_IPV6_PAYLOAD_BYTES = 65_527;

  /// Payloads of any size, 4096 receive frames and 1024 send frames. Only the pages of a frame that
  /// datagrams have filled use physical memory.
  public static final EngineOptions DEFAULT = new EngineOptions(MAX_IPV6_PAYLOAD_BYTES, 4096, 1024);

  /// Like [#DEFAULT], for protocols whose datagrams fit an MTU of 1500: payloads of 1472 bytes.
  public static final EngineOptions ETHERNET = DEFAULT.withMaxPayloadBytes(1472);

  public EngineOptions {
    if (maxPayloadBytes < 1 || maxPayloadBytes > MAX_IPV6_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "maxPayloadBytes " + maxPayloadBytes + " is not between 1 and " + MAX_IPV6_PAYLOAD_BYTES);
    }
    if (receiveFrames < 2 || sendFrames < 1) {
      throw new IllegalArgumentException(
          "too few frames: receive "
              + receiveFrames
              + " (at least 2), send "
              + sendFrames
              + " (at least 1)");
    }
  }

  public EngineOptions withMaxPayloadBytes(int bytes) {
    return new EngineOptions(bytes, receiveFrames, sendFrames);
  }

  /// Returns a copy whose payloads are possible in the address family of a port.
  ///
  /// @hidden
  public EngineOptions forFamilyOf(Endpoint local) {
    return local.isIpv4()
        ? withMaxPayloadBytes(Math.min(maxPayloadBytes, MAX_UDP_PAYLOAD_BYTES))
        : this;
  }

  /// Returns a copy with the given numbers of receive frames and send frames.
  public EngineOptions withFrames(int receive, int send) {
    return new EngineOptions(maxPayloadBytes, receive, send);
  }
}
