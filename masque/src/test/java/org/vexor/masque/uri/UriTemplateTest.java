package org.vexor.masque.uri;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UriTemplateTest {
  private static final UriTemplate DEFAULT_TEMPLATE =
      UriTemplate.ofProxy("https://proxy.example:4443");

  @Test
  void aUrlWithoutAPathUsesTheDefaultTemplate() {
    assertEquals(
        "https://proxy.example:4443/.well-known/masque/udp/{target_host}/{target_port}/",
        DEFAULT_TEMPLATE.toString());
    assertEquals(DEFAULT_TEMPLATE, UriTemplate.ofProxy("https://proxy.example:4443/"));
    assertEquals(DEFAULT_TEMPLATE, UriTemplate.ofProxy("proxy.example:4443"));
    assertEquals("proxy.example", DEFAULT_TEMPLATE.host());
    assertEquals(4443, DEFAULT_TEMPLATE.port());
    assertEquals("proxy.example:4443", DEFAULT_TEMPLATE.authority());
    UriTemplate ipv6Template = UriTemplate.ofProxy("https://[2001:db8::1]");
    assertEquals("2001:db8::1", ipv6Template.host());
    assertEquals(443, ipv6Template.port());
    assertEquals("[2001:db8::1]", ipv6Template.authority());
    assertEquals("my_proxy", UriTemplate.ofProxy("HTTPS://my_proxy:4443/").host());
  }

  @Test
  void unknownVariablesExpandToNothing() {
    UriTemplate template =
        UriTemplate.parse("https://p/{tenant}/{target_host}/{target_port}{?via,token}");
    assertEquals("//a/53", template.path(UdpTarget.of("a:53")));
    for (String path : new String[] {"//a/53", "/x/a/53?token=1", "/x/a/53?token=1&via=b"}) {
      Map<String, String> values = template.match(path).orElseThrow();
      assertEquals("a", values.get("target_host"));
      assertEquals("53", values.get("target_port"));
    }
    assertTrue(template.match("/x/a/53?other=1").isEmpty());
  }

  /// Clients may send the wildcard `*` with or without percent-encoding, so both forms must match.
  @Test
  void expandsAndMatchesTheIpWildcard() {
    UriTemplate template = UriTemplate.parseIp("https://p" + UriTemplate.DEFAULT_IP_PATH);
    var wildcards = Map.of("target", "*", "ipproto", "*");
    assertEquals("/.well-known/masque/ip/%2A/%2A/", template.expand(wildcards));
    assertEquals(Optional.of(wildcards), template.match("/.well-known/masque/ip/*/%2a/"));
  }

  @Test
  void errorsOmitThePassword() {
    for (String url : new String[] {"https://u:s3/c@ret@p:1", "https://u:s3cret@p/{target_host}"}) {
      String message =
          String.valueOf(
              assertThrows(IllegalArgumentException.class, () -> UriTemplate.ofProxy(url))
                  .getMessage());
      assertTrue(!message.contains("s3"), message);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https://p/{target_host}/{target_port}/, 192.0.2.6:443, /192.0.2.6/443/",
    "https://p/{target_host}/{target_port}/, [2001:db8::42]:443, /2001%3Adb8%3A%3A42/443/",
    "'https://p/m?h={target_host}&p={target_port}', example.com:53, '/m?h=example.com&p=53'",
    "'https://p/m{?target_host,target_port}', example.com:53, '/m?target_host=example.com&target_port=53'",
    "'https://p/m?a=1{&target_port,target_host}', [::1]:53, '/m?a=1&target_port=53&target_host=%3A%3A1'",
    "'https://p/x/{target_host,target_port}/y', example.com:53, '/x/example.com,53/y'"
  })
  void expandsAndMatches(String template, String target, String path) {
    UriTemplate parsed = UriTemplate.parse(template);
    UdpTarget udpTarget = UdpTarget.of(target);
    assertEquals(path, parsed.path(udpTarget));
    assertEquals(
        Optional.of(
            Map.of(
                "target_host",
                udpTarget.host(),
                "target_port",
                Integer.toString(udpTarget.port()))),
        parsed.match(path));
  }

  @Test
  void aQueryExpressionMatchesInAnyOrder() {
    UriTemplate template = UriTemplate.parse("https://p/m{?target_host,target_port}");
    assertTrue(template.match("/m?target_port=53&target_host=a").isPresent());
    assertTrue(template.match("/m?target_port=53&target_port=54").isEmpty());
    assertTrue(template.match("/m?target_port=53").isEmpty());
    assertTrue(template.match("/m?target_port=53&other=54").isEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/.well-known/masque/udp/a/1",
        "/.well-known/masque/udp/a/1/x",
        "/.well-known/masque/udp/a/b/1/",
        "/.well-known/masque/udp/%zz/1/",
        "/.well-known/masque/udp/%4/1/",
        "/.well-known/masque/udp/%ff%fe/1/",
        "/.well-known/masque/udp/::1/1/",
        "/",
        ""
      })
  void otherPathsDoNotMatch(String path) {
    assertTrue(DEFAULT_TEMPLATE.match(path).isEmpty(), path);
  }

  @Test
  void percentDecodesOnlyOnce() {
    assertEquals(
        Optional.of(Map.of("target_host", "%41", "target_port", "1")),
        DEFAULT_TEMPLATE.match("/.well-known/masque/udp/%2541/1/"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://p/{target_host}/{target_port}/",
        "https://p{target_host}/{target_port}/",
        "https://p",
        "https://p/{target_host}/",
        "https://p/{+target_host}/{target_port}/",
        "https://p/{#target_host}/{target_port}/",
        "https://p/{.target_host}/{target_port}/",
        "https://p/{/target_host}/{target_port}/",
        "https://p/{;target_host}/{target_port}/",
        "https://p/{target_host:3}/{target_port}/",
        "https://p/{target_host*}/{target_port}/",
        "https://p/{target_host}{target_port}/",
        "https://p/{target_host}/{target_port",
        "https://p/}{target_host}/{target_port}",
        "https://p/{target_host}/{target_port}/#x",
        "https://p/{target_host}/{target_port}/ ",
        "https://p/\u00e9/{target_host}/{target_port}/",
        "https://p:99999/{target_host}/{target_port}/",
        "https:///{target_host}/{target_port}/"
      })
  void rejectsInvalidTemplates(String template) {
    String message =
        String.valueOf(
            assertThrows(IllegalArgumentException.class, () -> UriTemplate.parse(template))
                .getMessage());
    String redacted = template.replaceFirst("(://[^/]*)/.+", "$1/***");
    assertTrue(message.startsWith("'" + redacted + "' is not a valid"), message);
  }

  @Property
  void percentEncodingRoundTrips(@ForAll String text) {
    String wellFormedText =
        new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    assertEquals(
        Optional.of(wellFormedText), PercentCoding.decode(PercentCoding.encode(wellFormedText)));
  }

  @FuzzTest(maxDuration = "30s")
  void matchingNeverThrows(byte[] bytes) {
    if (bytes == null) {
      return;
    }
    String path = new String(bytes, StandardCharsets.ISO_8859_1);
    for (UriTemplate template :
        new UriTemplate[] {
          DEFAULT_TEMPLATE, UriTemplate.parse("https://p/m{?target_host,target_port}")
        }) {
      template
          .match(path)
          .ifPresent(
              values ->
                  UdpTarget.parse(
                      values.getOrDefault("target_host", ""),
                      values.getOrDefault("target_port", "")));
    }
    String secondHalf = path.isEmpty() ? "" : path.substring(path.length() / 2);
    UdpTarget.parse(path.substring(0, path.length() / 2), secondHalf);
  }
}
