package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.solana.Hash;
import org.vexor.turbine.fec.FecSets.CodeRebuild;
import org.vexor.turbine.fec.SetMaker;
import org.vexor.turbine.fec.ShredSink;

/// Fuzz tests of the block assembler and decoder. Unless the Jazzer fuzzer is enabled, each test
/// runs only on its seed inputs.
final class BlockAssemblerFuzzTest {
  private static final BlockChecks CHECKS = new BlockChecks(true, 100, Optional.empty());

  /// The input is a sequence of 1,228-byte shreds, of which the last may be shorter.
  @MethodSource("shreds")
  @FuzzTest
  void neverThrowsOrLeaksOnArbitraryShreds(byte[] input) {
    BlockAssembler assembler = assembler(new Recorder());
    var capture = new CaptureAssembler(() -> CHECKS, 2, 1 << 20, _ -> {});
    FuzzFeed feed = new FuzzFeed(assembler, capture);
    for (int offset = 0; offset < input.length; offset += 1228) {
      feed.offer(Arrays.copyOfRange(input, offset, Math.min(input.length, offset + 1228)));
    }
    assembler.finish();
    assertEquals(0, assembler.heldBytes());
    capture.finish();
    assertEquals(0, capture.heldBytes());
  }

  /// The input is the payload of one batch.
  @MethodSource("batches")
  @FuzzTest
  void decodesAnyBatch(byte[] input) {
    BlockDecoder decoder = new BlockDecoder(CHECKS);
    decoder.begin(Optional.of(Hash.ZERO));
    BatchSummary batch = decoder.batch(31, input, input.length);
    assertEquals(batch.entries(), decoder.finish(true).entries());
  }

  @Test
  void seedProducesBlock() {
    Recorder recorder = new Recorder();
    BlockAssembler assembler = assembler(recorder);
    block().forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assertEquals(1, recorder.finished.size());
  }

  static Stream<Arguments> shreds() {
    byte[] allShreds = new byte[64 * 1228];
    List<byte[]> shreds = block();
    for (int i = 0; i < shreds.size(); i++) {
      System.arraycopy(shreds.get(i), 0, allShreds, i * 1228, shreds.get(i).length);
    }
    byte[] codeOnly = Arrays.copyOfRange(allShreds, 32 * 1228, allShreds.length);
    return Stream.of(allShreds, codeOnly, new byte[0], new byte[1228]).map(Arguments::of);
  }

  static Stream<Arguments> batches() {
    // An entry count of 1, one 48-byte entry without transactions, and 9 bytes of padding.
    byte[] entry = new byte[8 + 48 + 9];
    entry[0] = 1;
    byte[] marker = {0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 9, 1, 0, 5};
    byte[] hugeEntryCount = new byte[100];
    Arrays.fill(hugeEntryCount, (byte) 0xff);
    return Stream.of(entry, marker, hugeEntryCount, new byte[0]).map(Arguments::of);
  }

  private static List<byte[]> block() {
    // An entry count of 1, and one 48-byte entry without transactions.
    byte[] payload = new byte[8 + 48];
    payload[0] = 1;
    return new SetMaker(3, 1, 1).set(payload, true, true, true);
  }

  private static BlockAssembler assembler(Recorder recorder) {
    return new BlockAssembler(
        new AssemblerOptions(CodeRebuild.ALWAYS, 2, 1 << 20, 1, CHECKS),
        () -> 0,
        recorder,
        ShredSink.NONE);
  }
}
