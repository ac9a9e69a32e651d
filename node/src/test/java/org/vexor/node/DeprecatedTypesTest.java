package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.ClientTimes;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.packet.select.Wanted;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// Tests that released types convert to and from their replacements.
@SuppressWarnings("deprecation")
final class DeprecatedTypesTest {
  @ParameterizedTest
  @CsvSource({"AUTO, auto", "AF_XDP, af_xdp", "IO_URING, io_uring", "UDP, udp"})
  void wantedSelectsTheSameBackend(String name, String label) {
    Wanted wanted = Wanted.valueOf(name);
    Selection selection = ProxyOptions.packets(Endpoint.loopback(0), wanted);
    assertEquals(BackendPreference.valueOf(name), selection.preference());
    assertEquals(wanted, selection.wanted());
    assertEquals(label, wanted.word());
  }

  @Test
  void clientTimesKeepsEachValue() {
    var times = new ClientTimes(ms(1), ms(2), ms(3), ms(4), ms(5), ms(6), ms(7), ms(8));
    ClientOptions options =
        ClientOptions.of(UriTemplate.ofProxy("https://localhost:4433"), TlsOptions.of("h3"))
            .withTimes(times);
    assertEquals(
        new ClientTimeouts(ms(1), ms(2), ms(3), ms(4), ms(5), ms(6), ms(7), ms(8)),
        options.timeouts());
    assertEquals(times, options.times());
    assertThrows(IllegalArgumentException.class, () -> times.withRace(ms(0), ms(1), ms(1)));
  }

  @ParameterizedTest
  @CsvSource({
    "FAST, FAST, fast",
    "SLOW, SLOW, slow",
    "ANCESTOR, ANCESTOR, ancestor",
    "NAMED, UNVERIFIED, named"
  })
  void howKeepsItsMeaningAndLabel(FinalBlock.How how, FinalBlock.Evidence evidence, String label) {
    var block =
        new FinalBlock(
            new BlockRef(2, Hash.ZERO), 1, how, 0, 0, OptionalLong.empty(), OptionalLong.of(3));
    assertEquals(evidence, block.evidence());
    assertEquals(how, block.how());
    assertEquals(label, evidence.label());
    assertEquals(OptionalLong.of(3), block.toldBy());
  }

  private static Duration ms(long millis) {
    return Duration.ofMillis(millis);
  }
}
