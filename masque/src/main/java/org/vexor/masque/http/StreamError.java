package org.vexor.masque.http;

import org.apiguardian.api.API;

/// The reasons for resetting a stream, with their error codes (RFC 9114 §8.1, RFC 9113 §7).
/// HTTP/1.1 closes the connection instead.
@API(status = API.Status.STABLE)
public enum StreamError {
  /// There is no error, but the peer should stop sending.
  NONE(0x100, 0x0),
  /// An internal error.
  INTERNAL(0x102, 0x2),
  /// The peer generates excessive load.
  EXCESSIVE_LOAD(0x107, 0xb),
  /// The request was not processed, and may be retried.
  REJECTED(0x10b, 0x7),
  /// The request is no longer needed.
  CANCELLED(0x10c, 0x8),
  /// The peer sent a malformed message, such as a truncated capsule (RFC 9297 §3.3).
  MESSAGE(0x10e, 0x1),
  /// The tunnel of a CONNECT request failed, for example because the connection to its target was
  /// reset.
  CONNECT(0x10f, 0xa),
  /// A datagram arrived for a request that does not accept datagrams (RFC 9297 §2).
  DATAGRAM(0x33, 0x1);

  private final int http3;
  private final int http2;

  StreamError(int http3, int http2) {
    this.http3 = http3;
    this.http2 = http2;
  }

  /// The HTTP/3 error code.
  public int http3() {
    return http3;
  }

  /// The HTTP/2 error code.
  public int http2() {
    return http2;
  }
}
