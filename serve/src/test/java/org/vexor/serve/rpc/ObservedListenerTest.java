package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ObservedListenerTest {
  @ParameterizedTest
  @CsvSource({
    "accountSubscribe, -32602, ''",
    "accountSubscribe, -32000, failure",
    "programSubscribe, -32000, probe",
    "programSubscribe, -32603, failure"
  })
  void aRefusalThatMayDependOnThePlanIsJudgedByAProbe(String method, int code, String expected) {
    var results = new StringBuilder();
    var client =
        new UpstreamFeed.Listener() {
          @Override
          public void onGranted(Object key) {}

          @Override
          public void onRefused(RpcOutcome error) {}

          @Override
          public void onNotification(Notification notification) {}

          @Override
          public void onInterrupted() {}
        };
    new ObservedListener(
            new Topic(method, ""),
            client,
            _ -> results.append("failure"),
            () -> results.append("probe"))
        .onRefused(RpcOutcome.error(code, "refused"));
    assertEquals(expected, results.toString());
  }
}
