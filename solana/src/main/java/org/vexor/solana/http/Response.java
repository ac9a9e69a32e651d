package org.vexor.solana.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;

/// An HTTP response, whose body still has its content coding. Closing it discards the rest.
///
/// @param start the whole body if `rest` is empty
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Response(int status, HttpHeaders headers, byte[] start, Optional<BodySource> rest)
    implements AutoCloseable {
  @Override
  public void close() {
    rest.ifPresent(BodySource::close);
  }
}
