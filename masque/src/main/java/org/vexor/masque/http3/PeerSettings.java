package org.vexor.masque.http3;

import io.netty.handler.codec.http3.Http3Settings;

/// The values from the peer's HTTP/3 SETTINGS frame.
///
/// @param extendedConnect whether the peer supports Extended CONNECT (setting 0x08, RFC 9220)
/// @param datagrams whether the peer supports HTTP Datagrams (setting 0x33, RFC 9297)
public record PeerSettings(boolean extendedConnect, boolean datagrams) {
  static PeerSettings of(Http3Settings settings) {
    return new PeerSettings(
        Boolean.TRUE.equals(settings.connectProtocolEnabled()),
        Boolean.TRUE.equals(settings.h3DatagramEnabled()));
  }
}
