package org.vexor.packet;

import org.apiguardian.api.API;

/// The buffer sizes of a [PacketEngine]. A frame is the buffer for one datagram.
///
/// @param maxPayloadBytes the largest payload that the engine's ports can send or receive
/// @param receiveFrames the number of receive frames, including those that the application keeps
///   with [Datagram#retain]
/// @param sendFrames the capacity of each port's send queue, in datagrams
@API(status = API.Status.STABLE)
public record EngineOptions(int maxPayloadBytes, int receiveFrames, int sendFrames) {
  /// The largest UDP payload over IPv4: 65535 minus the 20-byte IP and 8-byte UDP headers.
  public static final int MAX_UDP_PAYLOAD_BYTES = 65_507;

  /// Payloads of 1472 bytes (a 1500-byte MTU over IPv4), 4096 receive frames and 1024 send frames.
  public static final EngineOptions DEFAULT = new EngineOptions(1472, 4096, 1024);

  public EngineOptions {
    if (maxPayloadBytes < 1 || maxPayloadBytes > MAX_UDP_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "maxPayloadBytes " + maxPayloadBytes + " is not between 1 and 65507");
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

  /// Returns a copy with the given numbers of receive frames and send frames.
  public EngineOptions withFrames(int receive, int send) {
    return new EngineOptions(maxPayloadBytes, receive, send);
  }
}
