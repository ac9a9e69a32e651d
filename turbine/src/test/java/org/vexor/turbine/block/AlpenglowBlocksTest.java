package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Entries;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.fec.ShredSink;

/// Compares decoded blocks with the values that Agave's code reported when it created them.
final class AlpenglowBlocksTest {
  private final Recorder recorder = new Recorder();

  private void decode(List<byte[]> shreds, BlockChecks checks) {
    var assembler =
        new BlockAssembler(AssemblerOptions.live(checks), () -> 0, recorder, ShredSink.NONE);
    shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assembler.finish();
    recorder.finished.sort(Comparator.comparingLong(BlockSummary::slot));
  }

  private static List<JsonNode> expected(String name) {
    List<JsonNode> blocks = new ArrayList<>();
    ShredFixtures.json(name)
        .forEach(
            block -> {
              if (!block.has("event")) {
                blocks.add(block);
              }
            });
    return blocks;
  }

  @ParameterizedTest
  @CsvSource({
    "alpenglow/alpenglow.shreds.gz, alpenglow/alpenglow.json",
    "alpenglow/certificates.shreds.gz, alpenglow/certificates.json",
    "alpenglow/update-parent.shreds.gz, alpenglow/update-parent.json",
    "alpenglow/tower.shreds.gz, alpenglow/tower.json",
    "validator/agave-4.5.0-slots-157-159.bin.gz, validator/agave-4.5.0-slots-157-159.expected.json"
  })
  void blocksMatchAgave(String shreds, String json) {
    decode(ShredFixtures.datagrams(shreds), new BlockChecks(true, 100, Optional.empty()));
    List<JsonNode> expected = expected(json);
    assertEquals(expected.size(), recorder.finished.size());
    List<BlockSummary> reversed =
        SyntheticBlock.decodeCapture(ShredFixtures.datagrams(shreds).reversed());
    for (int i = 0; i < expected.size(); i++) {
      compare(expected.get(i), recorder.finished.get(i), i == 0);
      compare(expected.get(i), reversed.get(i), i == 0);
    }
  }

  private static void compare(JsonNode expected, BlockSummary block, boolean isFirst) {
    BlockSummary.Content content = block.content();
    assertEquals(expected.get("slot").longValue(), block.slot());
    assertEquals(expected.get("parent").longValue(), block.parentSlot().orElseThrow());
    assertEquals(expected.get("block_id").textValue(), block.blockId().orElseThrow().toString());
    assertEquals(expected.get("entries").intValue(), content.entries());
    assertEquals(expected.get("transactions").intValue(), content.transactions());
    assertEquals(expected.get("live_entries").intValue(), content.liveEntries());
    assertEquals(expected.get("live_transactions").intValue(), content.liveTransactions());
    BlockSummary.Digests digests = content.digests().orElseThrow();
    assertEquals(expected.get("entries_sha256").textValue(), hex(digests.entries()));
    assertEquals(expected.get("live_entries_sha256").textValue(), hex(digests.liveEntries()));
    assertEquals(
        expected.get("last_entry_hash").textValue(),
        content.lastEntryHash().orElseThrow().toString());
    // The first block's proof of history cannot be verified, because its parent is not captured.
    assertEquals(isFirst ? PohResult.UNKNOWN : PohResult.VALID, content.poh());
    JsonNode components = expected.get("components");
    assertEquals(components.size(), content.components().size());
    boolean isTower = !components.get(0).has("marker");
    if (!(isTower && isFirst)) {
      assertEquals(
          expected.get("parent_block_id").textValue(),
          block.parentBlockId().orElseThrow().toString());
    }
    for (int i = 0; i < components.size(); i++) {
      compare(components.get(i), content.components().get(i));
    }
  }

  private static void compare(JsonNode expected, BlockComponent component) {
    switch (component) {
      case Entries(int entries, int transactions) -> {
        assertEquals(expected.get("entries").intValue(), entries);
        assertEquals(expected.get("transactions").intValue(), transactions);
      }
      case Header(long slot, Hash id) -> {
        assertEquals("header", expected.get("marker").textValue());
        assertEquals(expected.get("parent_slot").longValue(), slot);
        assertEquals(expected.get("parent_block_id").textValue(), id.toString());
      }
      case UpdateParent(long slot, Hash id) -> {
        assertEquals("update_parent", expected.get("marker").textValue());
        assertEquals(expected.get("parent_slot").longValue(), slot);
        assertEquals(expected.get("parent_block_id").textValue(), id.toString());
      }
      default -> compareFooter(expected, assertInstanceOf(Footer.class, component));
    }
  }

  private static void compareFooter(JsonNode expected, Footer footer) {
    assertEquals(expected.get("bank_hash").textValue(), footer.bankHash().toString());
    assertEquals(expected.get("time_nanos").longValue(), footer.producerTimeNs());
    assertEquals(expected.get("user_agent").textValue(), footer.agent());
    JsonNode finality = expected.get("final");
    assertEquals(finality.isNull(), footer.finality().isEmpty());
    footer
        .finality()
        .ifPresent(
            certificate -> {
              assertEquals(finality.get("slot").longValue(), certificate.slot());
              assertEquals(finality.get("block_id").textValue(), certificate.blockId().toString());
              assertEquals(finality.get("fast").booleanValue(), certificate.isFast());
              assertEquals(
                  finality.get("final").get("bitmap").textValue(),
                  certificate.finalized().bitmap().toString());
            });
    assertEquals(expected.get("skip_reward").isNull(), footer.skipReward().isEmpty());
    assertEquals(expected.get("notar_reward").isNull(), footer.notarReward().isEmpty());
    footer
        .notarReward()
        .ifPresent(
            reward ->
                assertEquals(
                    expected.get("notar_reward").get("signature").textValue(),
                    reward.votes().signature().toString()));
  }

  private static String hex(Hash hash) {
    return HexFormat.of().formatHex(hash.bytes());
  }

  /// The proof-of-history chain of an Alpenglow block is cheap to verify, so it is verified even
  /// with `BlockChecks.NONE`.
  @Test
  void theHashChainIsAlwaysChecked() {
    decode(ShredFixtures.datagrams("alpenglow/update-parent.shreds.gz"), BlockChecks.NONE);
    assertEquals(
        List.of(PohResult.UNKNOWN, PohResult.VALID, PohResult.VALID, PohResult.VALID),
        recorder.finished.stream().map(block -> block.content().poh()).toList());
  }

  @Test
  void transactionsBeforeUpdateParentAreReportedAsVoided() {
    // Element 0 counts the transactions that remain valid, and element 1 the voided ones.
    var counts = new int[2];
    var visitor =
        new TransactionVisitor() {
          @Override
          public void transaction(TransactionView transaction) {
            counts[0]++;
          }

          @Override
          public void voided(TransactionView transaction) {
            counts[1]++;
          }
        };
    decode(
        ShredFixtures.datagrams("alpenglow/update-parent.shreds.gz"),
        new BlockChecks(false, 0, Optional.empty(), Optional.of(visitor), Optional.empty()));
    assertEquals(160, counts[0]);
    assertEquals(10, counts[1]);
  }

  @Test
  void recoveredBlocksHaveTheSameIds() {
    List<byte[]> shreds =
        new ArrayList<>(ShredFixtures.datagrams("alpenglow/certificates.shreds.gz"));
    Collections.shuffle(shreds, new Random(5));
    // Keep the 1,228-byte coding shreds. Drop a third of the data shreds, by their index at byte
    // 73.
    List<byte[]> remaining =
        shreds.stream().filter(shred -> shred.length == 1228 || shred[73] % 3 != 0).toList();
    assertTrue(remaining.size() < shreds.size());
    decode(remaining, BlockChecks.NONE);
    List<JsonNode> expected = expected("alpenglow/certificates.json");
    assertEquals(
        expected.stream().map(block -> block.get("block_id").textValue()).toList(),
        recorder.finished.stream().map(block -> block.blockId().orElseThrow().toString()).toList());
    assertFalse(recorder.finished.isEmpty());
  }
}
