package org.vexor.solana.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

final class EntryBatchReaderTest {
  private static EntryRefusal walk(byte[] bytes) {
    EntryBatchReader reader = new EntryBatchReader();
    reader.wrap(bytes, 0, bytes.length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        assertTrue(reader.transaction().length() > 0);
      }
    }
    assertTrue(reader.consumedBytes() <= bytes.length);
    return reader.refusal();
  }

  @Test
  void parsesAgaveBlockAndVerifiesPoh() throws IOException {
    CapturedBlock block = CapturedBlock.agave();
    JsonNode expected = block.expected();
    assertEquals(expected.get("batches").asInt(), block.batches().size());
    EntryBatchReader reader = new EntryBatchReader();
    PohVerifier poh = new PohVerifier(62_500);
    poh.start(Hash.fromBase58(expected.get("start_hash").asText()));
    Hash last = Hash.ZERO;
    int consumedBytes = 0;
    for (int b = 0; b < block.batches().size(); b++) {
      byte[] batch = block.batches().get(b);
      JsonNode component = expected.get("components").get(b);
      assertEquals(EntryRefusal.NONE, reader.wrap(batch, 0, batch.length));
      assertEquals(component.get("entries").asInt(), reader.entryCount());
      int transactions = 0;
      while (reader.nextEntry()) {
        assertEquals(PohVerdict.VALID, verify(poh, reader));
        transactions += reader.transactionCount();
        last = Hash.of(batch, reader.hashOffset());
        if (reader.transactionCount() > 0) {
          assertEquals(TransactionRefusal.NONE, reader.transaction().sanitize());
        }
      }
      assertEquals(EntryRefusal.NONE, reader.refusal());
      assertEquals(component.get("transactions").asInt(), transactions);
      consumedBytes += reader.consumedBytes();
    }
    assertEquals(expected.get("payload_bytes").asInt(), consumedBytes);
    assertEquals(expected.get("last_entry_hash").asText(), last.toString());
  }

  @Test
  void parsesTestnetBlockAndVerifiesPoh() throws IOException {
    CapturedBlock block = CapturedBlock.testnet();
    JsonNode expected = block.expected();
    assertEquals(expected.get("batches").size(), block.batches().size());
    EntryBatchReader reader = new EntryBatchReader();
    PohVerifier poh = new PohVerifier(62_500);
    int entries = 0;
    int ticks = 0;
    int transactions = 0;
    long hashes = 0;
    Hash last = Hash.ZERO;
    Signature lastSignature = Signature.of(new byte[64]);
    for (int b = 0; b < block.batches().size(); b++) {
      byte[] batch = block.batches().get(b);
      JsonNode described = expected.get("batches").get(b);
      assertEquals(EntryRefusal.NONE, reader.wrap(batch, 0, batch.length));
      assertEquals(described.get("entries").asInt(), reader.entryCount());
      while (reader.nextEntry()) {
        PohVerdict wanted = entries == 0 ? PohVerdict.UNKNOWN_START : PohVerdict.VALID;
        assertEquals(wanted, verify(poh, reader), "entry " + entries);
        entries++;
        ticks += reader.transactionCount() == 0 ? 1 : 0;
        transactions += reader.transactionCount();
        hashes += reader.numHashes();
        last = Hash.of(batch, reader.hashOffset());
        if (reader.transactionCount() > 0) {
          TransactionView transaction = reader.transaction();
          assertEquals(TransactionRefusal.NONE, transaction.sanitize());
          assertTrue(transaction.isSimpleVote());
          lastSignature = Signature.of(batch, transaction.signatureOffset(0));
        }
      }
      assertEquals(EntryRefusal.NONE, reader.refusal());
      assertEquals(described.get("consumed").asInt(), reader.consumedBytes());
    }
    assertEquals(expected.get("entries").asInt(), entries);
    assertEquals(expected.get("ticks").asInt(), ticks);
    assertEquals(expected.get("transactions").asInt(), transactions);
    assertEquals(expected.get("sum_num_hashes").asLong(), hashes);
    assertEquals(expected.get("last_entry_hash").asText(), last.toString());
    assertEquals(expected.get("last_signature").asText(), lastSignature.toString());
  }

  @Test
  void detectsEntryWithInvalidPoh() throws IOException {
    assertDetectsInvalidPoh(CapturedBlock.agave());
  }

  @Test
  void detectsTestnetEntryWithInvalidPoh() throws IOException {
    assertDetectsInvalidPoh(CapturedBlock.testnet());
  }

  private static void assertDetectsInvalidPoh(CapturedBlock block) {
    byte[] before = block.batches().get(0);
    PohVerifier poh = new PohVerifier(62_500);
    EntryBatchReader reader = new EntryBatchReader();
    reader.wrap(before, 0, before.length);
    while (reader.nextEntry()) {
      poh.start(before, reader.hashOffset());
    }
    byte[] batch = block.batches().get(1).clone();
    reader.wrap(batch, 0, batch.length);
    while (reader.nextEntry() && reader.transactionCount() == 0) {
      assertEquals(EntryRefusal.NONE, reader.refusal());
    }
    assertTrue(reader.nextTransaction());
    batch[reader.transaction().signatureOffset(0)] ^= 1;
    int forged = reader.hashOffset();

    int invalid = 0;
    reader.wrap(batch, 0, batch.length);
    while (reader.nextEntry()) {
      if (verify(poh, reader) == PohVerdict.INVALID) {
        assertEquals(forged, reader.hashOffset());
        invalid++;
      }
    }
    assertEquals(1, invalid);
  }

  private static byte[] tickAndOneTransaction() {
    var message =
        new Message(
            TransactionView.LEGACY,
            1,
            0,
            0,
            List.of(Pubkey.ZERO),
            Hash.ZERO,
            List.of(),
            List.of(),
            TransactionConfig.NONE);
    var transaction = new Transaction(List.of(Signature.of(new byte[Signature.LENGTH])), message);
    var chain = new EntryChain(Hash.ZERO);
    return EntryBatches.serialize(List.of(chain.tick(5), chain.record(1, List.of(transaction))));
  }

  @Test
  void rejectsEntryAboveHashLimit() {
    byte[] batch = tickAndOneTransaction();
    PohVerifier poh = new PohVerifier(4);
    poh.start(Hash.ZERO);
    EntryBatchReader reader = new EntryBatchReader();
    reader.wrap(batch, 0, batch.length);
    assertTrue(reader.nextEntry());
    assertEquals(PohVerdict.INVALID, verify(poh, reader));
    assertEquals(0, poh.hashesVerified());
  }

  @Test
  void skipsUnreadTransactionsAndIgnoresPadding() {
    byte[] batch = tickAndOneTransaction();
    byte[] padded = Arrays.copyOf(batch, batch.length + 500);
    EntryBatchReader reader = new EntryBatchReader();
    assertEquals(EntryRefusal.NONE, reader.wrap(padded, 0, padded.length));
    assertTrue(reader.nextEntry());
    assertEquals(5, reader.numHashes());
    assertEquals(0, reader.transactionCount());
    assertTrue(reader.nextEntry());
    assertEquals(1, reader.transactionCount());
    assertFalse(reader.nextEntry());
    assertEquals(EntryRefusal.NONE, reader.refusal());
    assertEquals(batch.length, reader.consumedBytes());
    assertFalse(reader.isBlockMarker());
  }

  @Test
  void rejectsEveryTruncation() {
    byte[] batch = tickAndOneTransaction();
    assertEquals(EntryRefusal.NONE, walk(batch));
    for (int length = 0; length < batch.length; length++) {
      assertNotEquals(EntryRefusal.NONE, walk(Arrays.copyOf(batch, length)), "length " + length);
    }
  }

  @MethodSource("org.vexor.solana.entry.EntryBatchesTest#seeds")
  @FuzzTest
  void neverThrowsOnArbitraryInput(byte[] data) {
    if (data.length > 0) {
      EntryRefusal refusal = walk(data);
      assertEquals(refusal, walk(data));
    }
  }

  /// Verifies the reader's current entry, consuming its transactions.
  static PohVerdict verify(PohVerifier poh, EntryBatchReader entry) {
    var trees = new SignatureTrees(1);
    while (entry.nextTransaction()) {
      trees.add(entry.transaction());
    }
    trees.endTree();
    boolean isTick = entry.transactionCount() == 0;
    return poh.verify(
        entry.numHashes(),
        entry.bytes(),
        entry.hashOffset(),
        isTick,
        trees.computeRoots(),
        trees.rootOffset(0));
  }
}
