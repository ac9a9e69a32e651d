package org.vexor.turbine.shredder;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.turbine.JdkEd25519;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;

final class BlockShredderTest {
  private final ShredView view = new ShredView();

  /// Takes blocks that Agave shredded, and shreds their entries and markers again. The result must
  /// equal Agave's shreds, including the signatures.
  @ParameterizedTest
  @ValueSource(strings = {"alpenglow", "certificates", "update-parent"})
  void reproducesAgaveShreds(String name) throws NoSuchAlgorithmException {
    byte[] seed =
        MessageDigest.getInstance("SHA-256")
            .digest("shred-leader".getBytes(StandardCharsets.US_ASCII));
    var shredder =
        new BlockShredder(
            (m, o, l, target, targetOffset) -> JdkEd25519.sign(seed, m, o, l, target, targetOffset),
            1234);
    List<byte[]> actual = new ArrayList<>();
    List<Hash> ids = new ArrayList<>();
    ShredOutput output =
        (bytes, offset, length) -> actual.add(Arrays.copyOfRange(bytes, offset, offset + length));
    List<byte[]> original = ShredFixtures.datagrams("alpenglow/" + name + ".shreds.gz");
    Footer footer = new Footer(Hash.ZERO, 0, "");
    ByteArrayOutputStream batch = new ByteArrayOutputStream();
    for (byte[] shred : original) {
      view.parse(shred, 0, shred.length);
      if (!view.isData()) {
        continue;
      }
      batch.write(shred, ShredLayout.DATA_HEADER_BYTES, view.payloadBytes());
      if (!view.isDataComplete()) {
        continue;
      }
      byte[] bytes = batch.toByteArray();
      batch.reset();
      List<Entry> entries = entries(bytes);
      if (view.isLastInSlot()) {
        ids.add(shredder.end(footer, entries.getFirst(), output));
      } else if (!entries.isEmpty()) {
        shredder.entries(entries, output);
      } else {
        switch (BlockComponent.readMarker(bytes, 0, bytes.length)) {
          case Header header -> {
            byte[] root = Arrays.copyOfRange(shred, view.bodyEnd(), view.bodyEnd() + 32);
            shredder.begin(view.slot(), header, root, output);
          }
          case UpdateParent update -> shredder.update(update, output);
          case Footer parsedFooter -> footer = parsedFooter;
          case BlockComponent other -> throw new AssertionError(other);
        }
      }
    }
    assertEquals(original.size(), actual.size());
    for (int i = 0; i < actual.size(); i++) {
      assertArrayEquals(original.get(i), actual.get(i), "shred " + i);
    }
    List<String> expected = new ArrayList<>();
    for (JsonNode block : ShredFixtures.json("alpenglow/" + name + ".json")) {
      if (block.has("block_id")) {
        expected.add(block.get("block_id").textValue());
      }
    }
    assertEquals(expected, ids.stream().map(Hash::toString).toList());
  }

  private static List<Entry> entries(byte[] bytes) {
    EntryBatchReader reader = new EntryBatchReader();
    reader.wrap(bytes, 0, bytes.length);
    return EntryBatches.copy(reader);
  }

  @Test
  void rejectsEntriesOutsideBlock() {
    var shredder = new BlockShredder((message, offset, length, target, targetOffset) -> {}, 1);
    Entry tick = new Entry(1, Hash.ZERO, List.of());
    ShredOutput discard = (bytes, offset, length) -> {};
    assertThrows(IllegalStateException.class, () -> shredder.entries(List.of(tick), discard));
    shredder.begin(1, new Header(0, Hash.ZERO), new byte[32], discard);
    shredder.end(new Footer(Hash.ZERO, 1, "vexor"), tick, discard);
    assertThrows(IllegalStateException.class, () -> shredder.entries(List.of(tick), discard));
  }
}
