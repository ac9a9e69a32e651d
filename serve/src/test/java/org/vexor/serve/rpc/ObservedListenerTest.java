package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ObservedListenerTest {
  @ParameterizedTest
  @CsvSource({
    "accountSubscribe, -32602, false",
    "accountSubscribe, -32000, true",
    "programSubscribe, -32000, false",
    "programSubscribe, -32603, true"
  })
  void onlyARefusalThatAnyClientWouldGetIsAFailure(String method, int code, boolean isFailure) {
    assertEquals(
        isFailure,
        ObservedListener.failureOf(new Topic(method, ""), RpcOutcome.error(code, "refused"))
            .isPresent());
  }
}
