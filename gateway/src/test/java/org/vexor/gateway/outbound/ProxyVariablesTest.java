package org.vexor.gateway.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

final class ProxyVariablesTest {
  private static final Map<String, String> OFFICE =
      Map.of(
          "HTTPS_PROXY", "http://me:p%40ss+word@proxy.office:3128",
          "http_proxy", "other.office",
          "NO_PROXY", ".internal, example.org,node:8899 10.0.0.0/8");

  @ParameterizedTest
  @CsvSource({
    "https://api.example.com/key,      proxy.office:3128",
    "http://api.example.com:8899/,     other.office:80",
    "https://example.org/,             ''",
    "https://rpc.example.org/,         ''",
    "https://notexample.org/,          proxy.office:3128",
    "http://a.internal/,               ''",
    "http://node:8899/,                ''",
    "http://node:8900/,                other.office:80",
    "http://10.1.2.3/,                 ''",
    "http://11.1.2.3/,                 other.office:80",
    "http://localhost:8899/,           ''",
    "http://127.0.0.1:8899/,           ''",
    "http://[::1]:8899/,               ''",
    "http://127.example.com/,          other.office:80"
  })
  void variablesAreReadAsOtherProgramsDo(String url, String proxy) {
    var router = new OutboundRouter(OFFICE);
    assertEquals(
        proxy, router.route(Target.of(URI.create(url))).map(HttpProxy::toString).orElse(""));
  }

  @Test
  void credentialsAreDecodedAndNeverPrinted() {
    HttpProxy proxy =
        new ProxyVariables(OFFICE)
            .proxyFor(Target.of(URI.create("https://api.example.com")))
            .orElseThrow();
    assertEquals("me", proxy.credentials().orElseThrow().getUserName());
    assertEquals("p@ss+word", new String(proxy.credentials().orElseThrow().getPassword()));
    assertEquals("proxy.office:3128", proxy.toString());
  }

  @ParameterizedTest
  @CsvSource({"socks5://u:secret@h:1", "https://u:secret@h:1", "http://u:sec%ret@h:1"})
  void reportsAnInvalidProxyWithoutItsPassword(String value) {
    var variables = new ProxyVariables(Map.of("ALL_PROXY", value));
    String refused =
        assertThrows(
                IllegalArgumentException.class,
                () -> variables.proxyFor(Target.of(URI.create("http://api.example.com"))))
            .toString();
    assertTrue(refused.contains("ALL_PROXY "), refused);
    assertFalse(refused.contains("sec"), refused);
  }
}
