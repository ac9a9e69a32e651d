package org.vexor.masque.http;

import org.apiguardian.api.API;

/// Why a request got no response.
///
/// @param kind the category
/// @param code the peer's HTTP error code if it reset the stream; otherwise 0
/// @param text a human-readable reason
@API(status = API.Status.STABLE)
public record RequestFailure(Kind kind, long code, String text) {
  /// The category of a failure.
  public enum Kind {
    /// No stream could be opened, because the peer's limit on concurrent streams is reached.
    NO_STREAM,
    /// The stream was reset, ended early or timed out.
    STREAM,
    /// The response is malformed.
    MALFORMED,
    /// The peer lacks a required feature, so reconnecting will not help.
    UNSUPPORTED,
    /// The connection is closed, or accepts no new requests.
    CONNECTION
  }

  @Override
  public String toString() {
    return text + (code == 0 ? "" : " (0x" + Long.toHexString(code) + ")");
  }
}
