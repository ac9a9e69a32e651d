package org.vexor.quic;

import io.netty.handler.codec.quic.QuicStreamType;
import org.apiguardian.api.API;

/// The direction of a QUIC stream.
@API(status = API.Status.STABLE)
public enum StreamKind {
  /// Both endpoints send.
  BIDIRECTIONAL(QuicStreamType.BIDIRECTIONAL),

  /// Only the initiator sends.
  UNIDIRECTIONAL(QuicStreamType.UNIDIRECTIONAL);

  private final QuicStreamType nettyType;

  StreamKind(QuicStreamType nettyType) {
    this.nettyType = nettyType;
  }

  QuicStreamType nettyType() {
    return nettyType;
  }
}
