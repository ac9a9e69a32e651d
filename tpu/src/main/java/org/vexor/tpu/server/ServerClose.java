package org.vexor.tpu.server;

/// The QUIC application close codes of a TPU server, with their reason phrases (Agave's
/// streamer/src/nonblocking/quic.rs).
enum ServerClose {
  DROPPED(1, "dropped"),
  DISALLOWED(2, "disallowed"),
  TOO_MANY(4, "too_many"),
  INVALID_STREAM(5, "invalid_stream");

  private final int code;
  private final String reasonPhrase;

  ServerClose(int code, String reasonPhrase) {
    this.code = code;
    this.reasonPhrase = reasonPhrase;
  }

  int code() {
    return code;
  }

  String reasonPhrase() {
    return reasonPhrase;
  }
}
