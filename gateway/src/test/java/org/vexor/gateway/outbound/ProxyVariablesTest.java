package org.vexor.gateway.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  @ParameterizedTest
  @CsvSource({
    "'https_proxy=,HTTPS_PROXY=upper:1',                       upper:1",
    "'https_proxy=lower:1,HTTPS_PROXY=upper:1',                lower:1",
    "'https_proxy=,all_proxy=,ALL_PROXY=all:1',                all:1",
    "'HTTPS_PROXY=proxy:1,no_proxy=,NO_PROXY=10.0.0.9',        ''",
    "'HTTPS_PROXY=proxy:1,NO_PROXY=10.0.0.5/24',               ''",
    "'HTTPS_PROXY=proxy:1,NO_PROXY=10.0.1.5/24',               proxy:1",
    "'HTTPS_PROXY=http://me:secret@squid_proxy:3128/',         squid_proxy:3128",
    "'HTTPS_PROXY=squid_proxy',                                squid_proxy:80",
    "'HTTPS_PROXY=http://[2001:db8::1]:3128',                  [2001:db8::1]:3128"
  })
  void selectsTheProxyOfAnEnvironment(String assignments, String proxy) {
    var variables =
        new ProxyVariables(
            Stream.of(assignments.split(","))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    assertEquals(
        proxy,
        variables
            .proxyFor(Target.of(URI.create("https://10.0.0.9")))
            .map(HttpProxy::toString)
            .orElse(""));
  }

  @ParameterizedTest
  @CsvSource({
    "socks5://h:1, not supported",
    "https://h:1,  not supported",
    "h:65536,      of the form",
    "h:port,       of the form",
    "a@b@h:1,      of the form"
  })
  void explainsWhyAProxyIsRejected(String value, String reason) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> HttpProxy.parse(value)).toString();
    assertTrue(message.contains(reason), message);
  }
}
