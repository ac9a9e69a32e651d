package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResponseHeadersTest {
  @ParameterizedTest
  @CsvSource({"0, true", "-4, true", "1, false", "10, false", "-, false"})
  void aMethodIsExhaustedWithoutAPositiveRemainder(String remainder, boolean isExhausted) {
    var headers = new DefaultHttpHeaders().add("X-RateLimit-Method-Remaining", remainder);
    assertEquals(isExhausted, ResponseHeaders.isMethodExhausted(headers));
  }
}
