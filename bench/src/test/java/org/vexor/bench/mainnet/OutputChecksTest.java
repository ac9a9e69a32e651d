package org.vexor.bench.mainnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;

/// The benchmark must pass correct output and name each kind of wrong output.
class OutputChecksTest {
  private final Timeline timeline = new Timeline(30_000, Set.of(Timeline.Fault.GAP), 0, 7_500);
  private final Chain chain = new Chain();
  private final Verdict verdict = new Verdict();
  private final List<String> lines = new ArrayList<>();
  private final Path file;

  OutputChecksTest(@TempDir Path directory) {
    file = directory.resolve("events");
    for (long slot = timeline.firstSlot; slot <= timeline.slotAt(30_000); slot++) {
      chain
          .finalized()
          .put(
              slot,
              new Block(
                  slot, slot - 1, Hash.ZERO, Hash.ZERO, Hash.ZERO, 2, ByteBuffer.allocate(0)));
      lines.add(
          timeline.isWithheld(slot)
              ? gap(slot)
              : "{'event':'finalized','slot':%d,'parent_slot':%d,'block_id':'%s'}"
                  .formatted(slot, slot - 1, Hash.ZERO));
    }
  }

  @Test
  void passesCorrectOutput() throws IOException {
    checkEvents();
    checkStream(true);
    assertEquals(0, verdict.conclude());
  }

  @Test
  void namesEachKindOfWrongEvent() throws IOException {
    Collections.swap(lines, 20, 21);
    lines.set(31, lines.get(30));
    lines.set(40, lines.get(40).replace("finalized", "unverified"));
    lines.set(50, gap(timeline.firstSlot + 50));
    checkEvents();
    assertEquals(
        Set.of(
            "events: out of order",
            "events: finalized twice",
            "events: never finalized",
            "events: not verified",
            "events: gap covers an available block"),
        verdict.failures());
    assertEquals(1, verdict.conclude());
  }

  @Test
  void namesEachWrongOutcomeOfABlock() throws IOException {
    long slot = timeline.firstSlot + 20;
    long abortedSlot = timeline.firstSlot - 1;
    chain.aborted().add(abortedSlot);
    lines.set(20, lines.get(20).replace("'parent_slot':", "'parent_slot':1"));
    lines.add("{'event':'block','state':'complete','slot':%d}".formatted(abortedSlot));
    lines.add("{'event':'block','reason':'skipped','slot':%d}".formatted(slot));
    lines.add("{'event':'block','reason':'aborted','slot':%d}".formatted(slot));
    checkEvents();
    assertEquals(
        Set.of(
            "events: wrong parent",
            "events: aborted block is complete",
            "events: finalized block is skipped",
            "events: block wrongly reported as aborted"),
        verdict.failures());
  }

  @Test
  void failsASilentGap() throws IOException {
    lines.removeIf(line -> line.contains("gap"));
    checkEvents();
    checkStream(false);
    assertEquals(
        Set.of(
            "events: withheld block not reported as a gap",
            "gRPC: lost or reordered",
            "gRPC: no OUT_OF_RANGE at the gap"),
        verdict.failures());
  }

  private static String gap(long slot) {
    return "{'event':'gap','first_slot':%d,'last_slot':%d,'reason':'test'}".formatted(slot, slot);
  }

  private void checkEvents() throws IOException {
    var check = new EventCheck(file, chain, timeline, verdict);
    Files.writeString(file, String.join("\n", lines).replace('\'', '"') + "\n");
    check.poll();
    check.report();
  }

  private void checkStream(boolean signalGap) {
    var check = new StreamCheck(chain, timeline, verdict);
    for (long slot : chain.finalized().keySet()) {
      if (!timeline.isWithheld(slot)) {
        check.transaction(slot, 0);
        check.transaction(slot, 1);
      } else if (signalGap && !timeline.isWithheld(slot - 1)) {
        check.callEnded(Status.OUT_OF_RANGE, false);
      }
    }
    check.report();
  }
}
