package org.vexor.masque.http3;

import io.netty.handler.codec.http3.Http3Settings;

/// The peer's HTTP/3 SETTINGS.
///
/// @param extendedConnect whether it supports Extended CONNECT (0x08, RFC 9220)
/// @param datagrams whether it supports HTTP Datagrams (0x33, RFC 9297)
public record PeerSettings(boolean extendedConnect, boolean datagrams) {
  static PeerSettings of(Http3Settings settings) {
    return new PeerSettings(
        Boolean.TRUE.equals(settings.connectProtocolEnabled()),
        Boolean.TRUE.equals(settings.h3DatagramEnabled()));
  }
}
