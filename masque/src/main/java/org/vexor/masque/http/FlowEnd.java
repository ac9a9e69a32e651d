package org.vexor.masque.http;

/// Describes how a tunnel ended.
///
/// @param kind the cause
/// @param code the peer's HTTP error code if it reset the stream; otherwise 0
/// @param text a human-readable explanation, which may be empty
public record FlowEnd(Kind kind, long code, String text) {
  /// The cause of a tunnel's end.
  public enum Kind {
    /// The peer closed the tunnel cleanly.
    FINISHED,
    /// The peer reset the stream.
    ABORTED,
    /// This side reset the stream because the peer sent malformed data.
    MALFORMED,
    /// This side closed or aborted the tunnel.
    LOCAL,
    /// The connection was lost.
    CONNECTION_LOST
  }

  /// Describes the end from the client's side.
  public String clientReason() {
    return switch (kind) {
      case FINISHED -> "the proxy closed the tunnel";
      case ABORTED -> "the proxy reset the tunnel, code 0x" + Long.toHexString(code);
      case MALFORMED -> "the proxy sent " + text;
      case LOCAL -> text.isEmpty() ? "closed" : text;
      case CONNECTION_LOST -> "the connection to the proxy was lost";
    };
  }

  @Override
  public String toString() {
    return kind
        + (code == 0 ? "" : " 0x" + Long.toHexString(code))
        + (text.isEmpty() ? "" : ": " + text);
  }
}
