package org.vexor.quic;

import org.apiguardian.api.API;

/// Why a connection was closed.
///
/// @param kind which side and layer closed it
/// @param code the error code that was sent or received, or 0
/// @param text the reason phrase or a description of a local failure; may be empty
@API(status = API.Status.STABLE)
public record CloseReason(Kind kind, long code, String text) {
  /// Which side and layer closed a connection.
  public enum Kind {
    /// This endpoint closed the connection.
    LOCAL,

    /// The peer's application closed the connection; `code` is application-defined.
    PEER_APPLICATION,

    /// The peer's QUIC transport closed the connection; `code` is from RFC 9000 §20.1.
    PEER_TRANSPORT,

    /// The peer sent a TLS alert; `code` is 0x100 plus the alert number, such as 0x174 for a
    /// missing certificate.
    PEER_TLS,

    /// The peer is unreachable: its port is closed, or it has stopped acknowledging packets.
    PEER_GONE,

    /// The idle timeout expired.
    IDLE_TIMEOUT,

    /// The handshake timed out.
    HANDSHAKE_TIMEOUT,

    /// This endpoint aborted the handshake, for example because of an untrusted certificate or a
    /// connection limit.
    HANDSHAKE_FAILED
  }

  @Override
  public String toString() {
    boolean isTlsAlert =
        (kind == Kind.PEER_TLS || kind == Kind.HANDSHAKE_FAILED) && code >> Byte.SIZE == 1;
    return kind
        + (code == 0 ? "" : " 0x" + Long.toHexString(code))
        + (isTlsAlert ? " (TLS alert " + TlsAlerts.name(code) + ")" : "")
        + (text.isEmpty() ? "" : ": " + text);
  }
}
