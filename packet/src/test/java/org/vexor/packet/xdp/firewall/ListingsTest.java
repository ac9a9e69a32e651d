package org.vexor.packet.xdp.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;

/// Tests that the parsers of firewall listings fail closed. `FirewallSelectionTest` has the
/// listings of the real tools.
final class ListingsTest {
  private static final String CHAIN =
      "{'chain': {'family': 'inet', 'table': 't', 'name': 'c', 'hook': 'input'}}";

  @Property(tries = 1000)
  void noNftablesRulesetThrows(@ForAll("json") String elements, @ForAll("rules") List<String> rules)
      throws IOException {
    String set = "{'set': {'family': 'inet', 'table': 't', 'name': 's', 'elem': " + elements + "}}";
    List<String> objects = Stream.concat(Stream.of(CHAIN, set, elements), rules.stream()).toList();
    assertTrue(drops(nftables(String.join(",", objects))).stream().noneMatch(String::isBlank));
  }

  @Property(tries = 1000)
  void noIptablesRulesetThrows(@ForAll("iptablesRules") List<String> rules) throws IOException {
    String listing = "*filter\n:INPUT ACCEPT [0:0]\n:c - [0:0]\n" + String.join("\n", rules);
    assertTrue(drops(iptables(listing)).stream().noneMatch(String::isBlank));
  }

  @Property(tries = 300)
  void anUnknownStatementCanDrop(@ForAll("json") String body) throws IOException {
    assertFalse(drops(nftables(CHAIN + "," + rule("{'future': " + body + "}"))).isEmpty());
  }

  @Property(tries = 300)
  void anUnknownMatchNeitherAdmitsNorExempts(@ForAll("json") String value) throws IOException {
    String match = "{'match': {'op': '==', 'left': {'future': 1}, 'right': [1, " + value + "]}},";
    String rules = rule(match + "{'accept': null}") + "," + rule(match + "{'drop': null}");
    assertTrue(drops(nftables(CHAIN + "," + rules)).getFirst().contains("drop"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "table inet f {}", "[]", "{\"nftables\": [", "{\"nftables\": [{}, }"})
  void anotherFormatIsUnreadable(String listing) {
    assertThrows(IOException.class, () -> NftablesListing.tables(listing, (_, _) -> List.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-I INPUT -j DROP", "*filter\n-A INPUT -m comment --comment \"a\nb\" -j DROP"})
  void anIptablesLineThatIsNotUnderstoodIsUnreadable(String listing) {
    assertThrows(IOException.class, () -> iptables(listing));
  }

  @FuzzTest
  void anyTextIsReadOrRefused(byte[] data) {
    String text = new String(data, StandardCharsets.ISO_8859_1);
    try {
      List<Table> tables = text.startsWith("*") ? iptables(text) : nftables(CHAIN + text);
      assertEquals(drops(tables), drops(tables));
    } catch (IOException e) {
      assertFalse(String.valueOf(e.getMessage()).isEmpty());
    }
  }

  private static List<Table> nftables(String objects) throws IOException {
    return NftablesListing.tables(
        ("{'nftables': [" + objects + "]}").replace('\'', '"'), (_, _) -> List.of());
  }

  private static List<Table> iptables(String listing) throws IOException {
    return List.of(IptablesListing.table("ip", "filter", listing));
  }

  private static String rule(String statements) {
    return "{'rule': {'family': 'inet', 'table': 't', 'chain': 'c', 'expr': [" + statements + "]}}";
  }

  private static List<String> drops(List<Table> tables) {
    return Stream.of("10.0.0.1:9004", "[fd00::1]:9004")
        .map(local -> new RuleMatcher(true, Endpoint.parse(local), "eth0", false, "new"))
        .flatMap(datagram -> tables.stream().flatMap(each -> each.droppingRule(datagram).stream()))
        .toList();
  }

  /// Any JSON value, built from the words of nftables.
  @Provide
  Arbitrary<String> json() {
    Arbitrary<String> names =
        words(
            "match op left right payload protocol field meta key set elem val range prefix addr len"
                + " vmap data jump goto target xt type name drop mangle chain rule table hook expr");
    Arbitrary<String> json =
        Arbitraries.oneOf(
            words("null true false 0 -1 17 9004 2147483647 99999999999 1.5 {} []"),
            words("c @s @t * udp ip saddr dport == != < >= in match 10.0.0.0 :: é")
                .map(word -> "'" + word + "'"));
    for (int depth = 0; depth < 4; depth++) {
      Arbitrary<String> member = Combinators.combine(names, json).as("'%s': %s"::formatted);
      json =
          Arbitraries.oneOf(
              json,
              json.list().ofMaxSize(3).map(list -> "[" + String.join(",", list) + "]"),
              member.list().ofMaxSize(3).map(list -> "{" + String.join(",", list) + "}"));
    }
    return json;
  }

  @Provide
  Arbitrary<List<String>> rules() {
    Arbitrary<String> key =
        Arbitraries.oneOf(
            json(),
            Arbitraries.of(
                "{'payload': {'protocol': 'udp', 'field': 'dport'}}",
                "{'payload': {'protocol': 'ip', 'field': 'saddr'}}",
                "{'payload': {'protocol': 'ip', 'field': 'daddr'}}",
                "{'fib': {'result': 'oif', 'flags': ['saddr']}}",
                "{'meta': {'key': 'iifname'}}",
                "{'ct': {'key': 'state'}}"));
    return Arbitraries.oneOf(
            json(),
            Arbitraries.of("{'jump': {'target': 'c'}}", "{'goto': {'target': 'c'}}"),
            Combinators.combine(key, json())
                .as("{'vmap': {'key': %s, 'data': {'set': %s}}}"::formatted),
            Combinators.combine(words("== != < <= > >= in ! ?"), key, json())
                .as("{'match': {'op': '%s', 'left': %s, 'right': %s}}"::formatted))
        .list()
        .ofMaxSize(4)
        .map(statements -> rule(String.join(",", statements)))
        .list()
        .ofMaxSize(4);
  }

  @Provide
  Arbitrary<List<String>> iptablesRules() {
    Arbitrary<String> options =
        words(
                "! -p -s -d -i -j -g -m --dport --ctstate --comment --invert rpfilter rt udp c DROP"
                    + " 1:2 : , 99999999999 10.0.0.0/8 /0 ::/200 \" \"a\\\" + *")
            .list()
            .ofMaxSize(8)
            .map(list -> String.join(" ", list));
    return Combinators.combine(words("INPUT c"), options)
        .as("-A %s %s"::formatted)
        .list()
        .ofMaxSize(5);
  }

  private static Arbitrary<String> words(String words) {
    return Arbitraries.of(words.split(" ", -1));
  }
}
