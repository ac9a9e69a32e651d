package org.vexor.solana.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.function.LongConsumer;

/// A POST request.
///
/// @param headers not modified
/// @param timeout for the connection and the [Response], and then for each further part of the body
/// @param bufferedBytes the [Response] is returned once its body is complete, or has this size
/// @param received called on the event loop with the size of each part of the body
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Post(
    HttpHeaders headers, byte[] body, Duration timeout, int bufferedBytes, LongConsumer received) {}
