package org.vexor.solana.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.testkit.Fixtures;

final class ClusterIdentityTest {
  @Test
  void computesDevnetGenesisHashAndShredVersion() throws IOException {
    Hash hash = GenesisHash.of(Fixtures.solanaBytes("sig/devnet_genesis.bin"));
    assertEquals("EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG", hash.toString());
    assertEquals(23305, ShredVersion.of(hash));
  }

  /// The input and digest are from FIPS 180-2, appendix B.3. The input spans several read buffers.
  @Test
  void genesisHashIsTheSha256OfTheFile() {
    byte[] content = "a".repeat(1_000_000).getBytes(StandardCharsets.US_ASCII);
    String digest = "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0";
    Hash expected = Hash.of(HexFormat.of().parseHex(digest));
    assertEquals(expected, GenesisHash.of(content));
  }

  @Test
  void computesShredVersionsOfPublicClusters() {
    assertEquals(23305, version("EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG"));
    assertEquals(54208, version("5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d"));
    assertEquals(16135, version("4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY"));
  }

  @Test
  void isNeverZero() {
    assertEquals(1, ShredVersion.of(Hash.ZERO));
  }

  @Test
  void versionNeverWrapsToZero() {
    byte[] bytes = new byte[32];
    bytes[0] = (byte) 0xff;
    bytes[31] = (byte) 0xff;
    assertEquals(0xffff, ShredVersion.of(Hash.of(bytes)));
  }

  private static int version(String genesis) {
    return ShredVersion.of(Hash.fromBase58(genesis));
  }
}
