package org.vexor.masque.proxy.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.uri.UdpTarget;

/// Tests destination access control: the ranges that are denied by default, and allow and deny
/// rules.
final class AddressPolicyTest {
  private static final AddressPolicy DEFAULTS = new AddressPolicy(List.of(), List.of(), Set.of());

  private static InetAddress address(String literal) {
    return InetAddress.ofLiteral(literal);
  }

  private static boolean isAllowed(AddressPolicy policy, String literal, int port) {
    return policy.check(address(literal), port) instanceof Verdict.Allowed;
  }

  /// Addresses in IPv4 ranges that are denied by default, many of them at a range boundary.
  private static final List<String> DENIED =
      List.of(
          "0.0.0.0",
          "0.255.255.255",
          "10.0.0.1",
          "10.255.255.255",
          "100.64.0.1",
          "100.127.255.255",
          "127.0.0.1",
          "127.255.255.254",
          "169.254.169.254",
          "172.16.0.1",
          "172.31.255.255",
          "192.0.0.1",
          "192.0.2.1",
          "192.168.0.1",
          "192.168.255.255",
          "198.18.0.1",
          "198.19.255.255",
          "198.51.100.7",
          "203.0.113.7",
          "224.0.0.1",
          "239.255.255.255",
          "240.0.0.1",
          "255.255.255.255");

  /// Public addresses, most of them adjacent to a denied range.
  private static final List<String> ALLOWED =
      List.of(
          "1.1.1.1",
          "8.8.8.8",
          "9.255.255.255",
          "11.0.0.0",
          "100.63.255.255",
          "100.128.0.0",
          "126.255.255.255",
          "128.0.0.0",
          "169.253.255.255",
          "172.15.255.255",
          "172.32.0.0",
          "192.0.1.0",
          "192.167.255.255",
          "192.169.0.0",
          "198.17.255.255",
          "198.20.0.0",
          "223.255.255.255");

  @Test
  void deniesExactlyTheSpecialIpv4Ranges() {
    DENIED.forEach(each -> assertTrue(!isAllowed(DEFAULTS, each, 53), each));
    ALLOWED.forEach(each -> assertTrue(isAllowed(DEFAULTS, each, 53), each));
  }

  /// Returns the IPv6 address `prefix` with the four bytes of `ipv4` at `offset`.
  ///
  /// @param inverted whether to invert these bytes, as Teredo does with the client's address
  private static InetAddress embed(String prefix, int offset, String ipv4, boolean inverted) {
    byte[] bytes = address(prefix).getAddress();
    byte[] ipv4Bytes = address(ipv4).getAddress();
    for (int i = 0; i < ipv4Bytes.length; i++) {
      bytes[offset + i] = (byte) (inverted ? ~ipv4Bytes[i] : ipv4Bytes[i]);
    }
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void deniesSpecialIpv4RangesEmbeddedInIpv6() {
    for (String each : DENIED) {
      // In order: 6to4, NAT64 (two prefixes), Teredo client, Teredo server, IPv4-translated, and
      // ISATAP (two forms).
      List<InetAddress> embeddings =
          List.of(
              embed("2002::1", 2, each, false),
              embed("64:ff9b::", 12, each, false),
              embed("64:ff9b:1::", 12, each, false),
              embed("2001:0:808:808::", 12, each, true),
              embed("2001::f7f7:f7f7", 4, each, false),
              embed("::ffff:0:0:0", 12, each, false),
              embed("2600::5efe:0:0", 12, each, false),
              embed("2600::200:5efe:0:0", 12, each, false));
      for (InetAddress embedding : embeddings) {
        assertInstanceOf(
            Verdict.Denied.class, DEFAULTS.check(embedding, 53), each + " as " + embedding);
      }
      ByteBuffer ipv4Compatible = ByteBuffer.allocate(16).put(12, address(each).getAddress());
      try {
        assertInstanceOf(
            Verdict.Denied.class,
            DEFAULTS.check(InetAddress.getByAddress(ipv4Compatible.array()), 53),
            each);
      } catch (UnknownHostException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Test
  void treatsMappedAddressesAsIpv4() {
    DENIED.forEach(each -> assertTrue(!isAllowed(DEFAULTS, "::ffff:" + each, 53), each));
    ALLOWED.forEach(each -> assertTrue(isAllowed(DEFAULTS, "::ffff:" + each, 53), each));
  }

  @Test
  void allowsPublicIpv4AddressesEmbeddedInIpv6() {
    assertEquals(
        new Verdict.Allowed(), DEFAULTS.check(embed("64:ff9b::", 12, "8.8.8.8", false), 53));
    assertEquals(new Verdict.Allowed(), DEFAULTS.check(embed("2002::1", 2, "8.8.8.8", false), 53));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "::",
        "::1",
        "fe80::1",
        "febf::1",
        "fec0::1",
        "fc00::1",
        "fdff::1",
        "ff02::1",
        "ff0e::1",
        "2001:db8::1",
        "3fff::1",
        "100::1",
        "2001:2::1",
        "2001:10::1",
        "2001:1ff::1",
        "5f00::1",
        "4000::1",
        "1::1",
        "64:ff9b:1::808:808"
      })
  void deniesSpecialIpv6Ranges(String literal) {
    assertInstanceOf(Verdict.Denied.class, DEFAULTS.check(address(literal), 53));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2606:4700:4700::1111", "2a00:1450::1", "2001:4860:4860::8888"})
  void allowsGlobalUnicast(String literal) {
    assertEquals(new Verdict.Allowed(), DEFAULTS.check(address(literal), 53));
  }

  @Property
  void deniesIpv6OutsideGlobalUnicastAndNat64(@ForAll @Size(16) byte[] bytes)
      throws UnknownHostException {
    InetAddress candidate = InetAddress.getByAddress(bytes);
    boolean isGlobalUnicast = (bytes[0] & 0xe0) == 0x20;
    if (candidate.getAddress().length == 16 && !isGlobalUnicast) {
      boolean hasNat64Prefix = (bytes[0] == 0 && bytes[1] == 0x64);
      assertTrue(hasNat64Prefix || DEFAULTS.check(candidate, 1) instanceof Verdict.Denied);
    }
  }

  @Test
  void ownAddressesAreDenied() {
    var policy = new AddressPolicy(List.of(), List.of(), Set.of(address("9.9.9.9")));
    assertEquals(
        new Verdict.Denied("the proxy's own address"), policy.check(address("9.9.9.9"), 53));
    assertTrue(isAllowed(policy, "9.9.9.8", 53));
    assertTrue(AddressPolicy.ownAddresses().contains(address("127.0.0.1")));
  }

  @Test
  void tracksChangesOfTheHostsAddresses() {
    var hostAddresses = new HashSet<>(Set.of(address("9.9.9.9")));
    var nowNs = new AtomicLong();
    var policy =
        new AddressPolicy(List.of(), List.of(), new OwnAddresses(() -> hostAddresses, nowNs::get));
    assertTrue(isAllowed(policy, "9.9.9.8", 53));
    hostAddresses.add(address("9.9.9.8"));
    boolean _ = hostAddresses.remove(address("9.9.9.9"));
    nowNs.addAndGet(200_000_000);
    assertTrue(!isAllowed(policy, "9.9.9.8", 53));
    assertTrue(isAllowed(policy, "9.9.9.9", 53));
  }

  @Test
  void aTargetIsRefusedWhileTheHostsAddressesCannotBeListed() {
    var nowNs = new AtomicLong();
    var own =
        new OwnAddresses(
            () -> {
              if (nowNs.get() > 0) {
                throw new IllegalStateException("Too many open files");
              }
              return Set.of();
            },
            nowNs::get);
    nowNs.set(200_000_000);
    TargetFinder.Found found =
        new TargetFinder(_ -> new CompletableFuture<>(), _ -> false)
            .find(UdpTarget.of("9.9.9.8:53"), new AddressPolicy(List.of(), List.of(), own), "")
            .toCompletableFuture()
            .join();
    assertEquals(RefusalReason.NO_SOCKET, ((TargetFinder.Found.Refused) found).refusal().reason());
  }

  @Test
  void allowListOverridesByNetworkAndPortAndDenyListOverridesAll() {
    var policy =
        new AddressPolicy(
            List.of(Rule.parse("10.0.0.0/8:53,8000-8999"), Rule.parse("[fd00::/8]:443")),
            List.of(Rule.parse("10.1.0.0/16"), Rule.parse("*:25"), Rule.parse("8.8.0.0/16")),
            Set.of());
    assertTrue(isAllowed(policy, "10.0.0.1", 53));
    assertTrue(isAllowed(policy, "10.0.0.1", 8500));
    assertTrue(!isAllowed(policy, "10.0.0.1", 54));
    assertTrue(!isAllowed(policy, "10.1.0.1", 53), "a deny rule must override an allow rule");
    assertTrue(isAllowed(policy, "fd00::1", 443));
    assertTrue(!isAllowed(policy, "fd00::1", 444));
    assertTrue(!isAllowed(policy, "1.1.1.1", 25));
    assertTrue(!isAllowed(policy, "2606:4700:4700::1111", 25));
    assertTrue(!isAllowed(policy, "8.8.8.8", 53));
    assertInstanceOf(
        Verdict.Denied.class,
        policy.check(embed("64:ff9b::", 12, "8.8.8.8", false), 53),
        "an IPv4 rule also applies to IPv4-embedded IPv6 addresses");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.0/8           | 10.0.0.0/8
          10.0.0.1             | 10.0.0.1/32
          10.0.0.0/8:53        | 10.0.0.0/8:53
          10.0.0.0/8:1-65535   | 10.0.0.0/8:1-65535
          2001:db8::/32        | 2001:db8:0:0:0:0:0:0/32
          [2001:db8::/32]      | 2001:db8:0:0:0:0:0:0/32
          [2001:db8::/32]:443  | [2001:db8:0:0:0:0:0:0/32]:443
          *:25,80              | *:25,80
          *                    | *
          0.0.0.0/0            | 0.0.0.0/0
          """)
  void parsesAndFormatsRules(String text, String expectedText) {
    assertEquals(expectedText, Rule.parse(text).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10.0.0.0/33",
        "10.0.0.1/8",
        "10/8",
        "010.0.0.0/8",
        "localhost",
        "10.0.0.0/8:",
        "10.0.0.0/8:0",
        "10.0.0.0/8:65536",
        "10.0.0.0/8:9-8",
        "10.0.0.0/8:x",
        "::1%lo",
        "[::1",
        "[::1]x",
        "2001:db8::/129",
        "fe80::1/10",
        ":53",
        "*:"
      })
  void rejectsInvalidRules(String text) {
    assertThrows(IllegalArgumentException.class, () -> Rule.parse(text));
  }

  @Test
  void onlyARuleForAllHostsDeniesAPortWithoutResolution() {
    var policy =
        new AddressPolicy(
            List.of(), List.of(Rule.parse("*:25"), Rule.parse("8.8.0.0/16:53")), Set.of());
    assertTrue(policy.deniesPort(25));
    assertFalse(policy.deniesPort(53));
  }
}
