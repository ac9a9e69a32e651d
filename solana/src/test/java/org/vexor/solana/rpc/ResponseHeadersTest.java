package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResponseHeadersTest {
  @ParameterizedTest
  @CsvSource({"0, true", "-4, true", "1, false", "10, false", "-, false"})
  void aMethodIsExhaustedWithoutAPositiveRemainder(String remainder, boolean isExhausted) {
    var headers =
        HttpHeaders.of(Map.of("x-ratelimit-method-remaining", List.of(remainder)), (_, _) -> true);
    assertEquals(isExhausted, ResponseHeaders.isMethodExhausted(headers));
  }
}
