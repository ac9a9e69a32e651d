package org.vexor.runtime.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.testkit.Fixtures;

/// Tests that a stored sample of each version of the lookup table cache file can still be loaded.
final class TableFileFormatTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void loadsVersion(int version, @TempDir Path directory) throws IOException {
    Fixtures.copyResource(
        getClass(),
        "lookup-tables-v" + version + ".cache",
        directory.resolve("lookup-tables.cache"));
    var tables =
        LookupTableResolverTest.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(0, List.of()));
    new TableFile(directory, 1234, tables).load();

    Map<Pubkey, byte[]> loaded = tables.snapshot();
    // Only the first table of version 2 is marked as finalized.
    assertEquals(version == 2 ? 1 : 0, loaded.size());
    assertArrayEquals(version == 2 ? filled(32, 11) : null, loaded.get(Pubkey.of(filled(32, 1))));
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
