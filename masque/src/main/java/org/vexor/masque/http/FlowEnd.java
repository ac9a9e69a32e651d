package org.vexor.masque.http;

/// How a tunnel ended.
///
/// @param kind the cause
/// @param code the peer's HTTP error code if it reset the stream; otherwise 0
/// @param text details; may be empty
public record FlowEnd(Kind kind, long code, String text) {
  /// The cause of a tunnel's end.
  public enum Kind {
    /// The peer closed the tunnel cleanly.
    FINISHED,
    /// The peer reset the stream.
    ABORTED,
    /// This side reset the stream because of malformed input.
    MALFORMED,
    /// This side closed or aborted the tunnel.
    LOCAL,
    /// The connection was lost.
    CONNECTION_LOST
  }

  @Override
  public String toString() {
    return kind
        + (code == 0 ? "" : " 0x" + Long.toHexString(code))
        + (text.isEmpty() ? "" : ": " + text);
  }
}
