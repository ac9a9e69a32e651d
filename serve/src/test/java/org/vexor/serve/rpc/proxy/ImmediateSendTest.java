package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which calls the proxy completes on the HTTP server's event loop.
final class ImmediateSendTest {
  private final ProxyFixture proxy = new ProxyFixture();

  ImmediateSendTest() throws IOException {}

  @AfterEach
  void close() {
    proxy.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'id':1,'method':'sendTransaction' | 'skipPreflight':true,'maxRetries':0 | true",
        "'id':1,'method':'sendTransaction' | 'skipPreflight':true,'minContextSlot':null | true",
        "'id':1,'method':'sendTransaction' | 'skipPreflight':true,'minContextSlot':5 | false",
        "'id':1,'method':'sendTransaction' | 'skipPreflight':true,'newOption':5 | false",
        "'id':1,'method':'sendTransaction' | 'skipPreflight':true,'encoding':'new' | false",
        "'id':1,'method':'sendTransaction' | 'skipPreflight':false | false",
        "'id':1,'method':'simulateTransaction' | 'skipPreflight':true | false",
        "'method':'sendTransaction' | 'skipPreflight':true | false"
      })
  void onlyACallThatNeedsNoUpstreamNodeRunsOnTheEventLoop(
      String call, String options, boolean isImmediate) {
    String request =
        "{%s,'params':['%s',{'encoding':'base64',%s}]}"
            .formatted(call, SendTransactionTest.BASE64, options);
    assertEquals(
        Optional.of(SendTransactionTest.SIGNATURE).filter(_ -> isImmediate),
        proxy
            .calls
            .dispatchAtOnce(request.replace('\'', '"'))
            .map(response -> response.path("result").asText()));
    proxy.canSubmitAtOnce = false;
    assertEquals(Optional.empty(), proxy.calls.dispatchAtOnce(request.replace('\'', '"')));
    assertEquals(isImmediate ? 1 : 0, proxy.submitted.size());
    assertEquals(List.of(), proxy.upstreamRequests);
  }
}
