package org.vexor.masque.http2;

import io.netty.handler.codec.http2.Http2Settings;

/// The values from the peer's first HTTP/2 SETTINGS frame.
///
/// @param extendedConnect whether the peer supports Extended CONNECT (setting 0x08, RFC 8441 §3)
/// @param streams the peer's limit on concurrent streams; `Long.MAX_VALUE` if it has none
public record PeerSettings(boolean extendedConnect, long streams) {
  static PeerSettings of(Http2Settings settings) {
    Long streams = settings.maxConcurrentStreams();
    return new PeerSettings(
        Boolean.TRUE.equals(settings.connectProtocolEnabled()),
        streams == null ? Long.MAX_VALUE : streams);
  }
}
