package org.vexor.turbine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.fec.Captures;

/// Loads captured shreds and their expected values.
public final class ShredFixtures {
  /// Two Agave blocks in 8 complete FEC sets, each with 32 data and then 32 coding shreds. The last
  /// set of each block is resigned.
  public static final String AGAVE = "validator/agave-4.2.2-slots-45-46.bin.gz";

  /// An external fixture: one Firedancer block in 8 complete FEC sets, the last one resigned.
  public static final String FIREDANCER = "firedancer/demo-shreds.pcap";

  private ShredFixtures() {}

  /// Returns the datagrams of a capture file.
  public static List<byte[]> datagrams(String name) {
    return Captures.read(name);
  }

  /// Returns a data shred of [#AGAVE] with the variant and length of a legacy shred.
  public static byte[] legacyShred() {
    byte[] shred = Arrays.copyOf(datagrams(AGAVE).getFirst(), 1228);
    shred[64] = (byte) 0xa5;
    return shred;
  }

  /// Parses a JSON file of expected values.
  public static JsonNode json(String name) {
    try {
      return new ObjectMapper().readTree(Fixtures.solanaBytes(name));
    } catch (IOException e) {
      throw new UncheckedIOException("fixture " + name, e);
    }
  }
}
