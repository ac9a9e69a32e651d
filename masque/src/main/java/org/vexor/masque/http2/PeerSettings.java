package org.vexor.masque.http2;

import io.netty.handler.codec.http2.Http2Settings;

/// The peer's first HTTP/2 SETTINGS.
///
/// @param extendedConnect whether it supports Extended CONNECT (0x08, RFC 8441 §3)
/// @param streams its limit on concurrent streams
public record PeerSettings(boolean extendedConnect, long streams) {
  static PeerSettings of(Http2Settings settings) {
    Long streams = settings.maxConcurrentStreams();
    return new PeerSettings(
        Boolean.TRUE.equals(settings.connectProtocolEnabled()),
        streams == null ? Long.MAX_VALUE : streams);
  }
}
