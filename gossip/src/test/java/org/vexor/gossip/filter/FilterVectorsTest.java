package org.vexor.gossip.filter;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.repeated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.random.ChaCha;
import org.vexor.testkit.Fixtures;

final class FilterVectorsTest {
  @Test
  void bitPositionsMatchAgave() throws IOException {
    Bloom oneKeyFilter = Bloom.of(128, 5);
    oneKeyFilter.add(repeated(1));
    assertEquals(vector("bloom_one_key"), hex(oneKeyFilter));
    Bloom threeKeyFilter = Bloom.of(128, 5, 6, -1);
    threeKeyFilter.add(repeated(2));
    threeKeyFilter.add(repeated(3));
    assertEquals(vector("bloom_three_keys"), hex(threeKeyFilter));
  }

  @Test
  void decodesButDoesNotServeAgavesDefaultFilter() throws IOException {
    byte[] bytes = HexFormat.of().parseHex(vector("default_crds_filter"));
    var in = new WireReader(bytes);
    CrdsFilter filter = CrdsFilter.read(in);
    in.expectEnd();
    assertTrue(in.ok());
    assertFalse(filter.isServed());
    assertFalse(filter.bloom().contains(Hash.ZERO), "no bits to look at");
    var out = new WireWriter(new byte[bytes.length]);
    filter.write(out);
    assertArrayEquals(bytes, out.toByteArray());
  }

  @Test
  void sizesMatchAgave() {
    int bits = 8 * 928;
    int items = CrdsFilter.maximumItems(bits);
    assertEquals(1287, items);
    assertEquals(6168, Bloom.bitsFor(items, CrdsFilter.FALSE_RATE, bits));
    assertEquals(3, Bloom.keysFor(6168, items));
    assertEquals(6, CrdsFilter.maskBits(65_536, items));
    assertEquals(32_768, Bloom.bitsFor(8192, 0.1, 32_768));
  }

  @Test
  void partitionsCoverEveryHashOnce() {
    ChaCha random = ChaCha.chaCha8();
    for (int i = 0; i < 100; i++) {
      long prefix = random.nextLong();
      int coveringPartitions = 0;
      for (int part = 0; part < 64; part++) {
        CrdsFilter filter = CrdsFilter.of(Bloom.of(64, 1), part, 6);
        assertEquals(part, filter.part(6));
        coveringPartitions += filter.covers(prefix) ? 1 : 0;
      }
      assertEquals(1, coveringPartitions);
    }
  }

  @Test
  void falsePositiveRateIsNearTarget() {
    Bloom bloom = Bloom.random(1287, CrdsFilter.FALSE_RATE, 8 * 928, ChaCha.chaCha8());
    var random = new Random(1);
    for (int i = 0; i < 1287; i++) {
      Hash hash = hash(random);
      bloom.add(hash);
      assertTrue(bloom.contains(hash));
    }
    int falsePositives = 0;
    for (int i = 0; i < 10_000; i++) {
      falsePositives += bloom.contains(hash(random)) ? 1 : 0;
    }
    assertTrue(falsePositives > 500 && falsePositives < 1500, "one in ten: " + falsePositives);
  }

  private static Hash hash(Random random) {
    byte[] bytes = new byte[Hash.LENGTH];
    random.nextBytes(bytes);
    return Hash.of(bytes);
  }

  private static String hex(Bloom bloom) {
    var out = new WireWriter(new byte[1232]);
    bloom.write(out);
    return HexFormat.of().formatHex(out.toByteArray());
  }

  private static String vector(String name) throws IOException {
    JsonNode vectors = new ObjectMapper().readTree(Fixtures.solanaBytes("vectors/gossip.json"));
    return vectors.path(name).asText();
  }
}
