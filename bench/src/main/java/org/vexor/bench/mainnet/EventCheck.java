package org.vexor.bench.mainnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Follows the node's `--events` file and compares it with the chain. Not thread-safe.
final class EventCheck {

  private static final JsonMapper JSON = new JsonMapper();

  private final Path file;
  private final Chain chain;
  private final Timeline timeline;
  private final Verdict verdict;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final Map<Long, Long> completedMs = new HashMap<>();
  private final Set<Long> finalized = new HashSet<>();
  private final Set<Long> inGap = new HashSet<>();
  private final Set<Long> aborted = new HashSet<>();
  private long offset;
  private long lastSlot;
  private int repeatedAfterRestart;

  /// Ignores what the file already contains.
  EventCheck(Path file, Chain chain, Timeline timeline, Verdict verdict) {
    this.file = file;
    this.chain = chain;
    this.timeline = timeline;
    this.verdict = verdict;
    offset = file.toFile().length();
  }

  void poll() throws IOException {
    if (file.toFile().length() <= offset) {
      return;
    }
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(offset);
      for (byte next : in.readAllBytes()) {
        offset++;
        line.write(next);
        if (next == '\n') {
          accept(JSON.readTree(line.toByteArray()));
          line.reset();
        }
      }
    }
  }

  /// A killed process may leave a partial line, and its successor cannot know which events were
  /// written last. Order and uniqueness are therefore checked for each process.
  void nodeKilled() throws IOException {
    poll();
    line.reset();
    lastSlot = 0;
  }

  private void accept(JsonNode event) {
    long slot = event.path("slot").asLong();
    switch (event.path("event").asText()) {
      case "block" -> acceptBlock(slot, event);
      case "finalized" -> acceptFinalized(slot, event);
      case "unverified" -> verdict.fail("events: not verified", slot);
      case "gap" -> {
        long first = event.path("first_slot").asLong();
        long last = event.path("last_slot").asLong();
        Verdict.line("gap event", event.toString());
        if (first <= lastSlot || last < first || event.path("reason").asText().isEmpty()) {
          verdict.fail("events: gap malformed or out of order", event);
        } else {
          inGap.addAll(chain.finalized().subMap(first, true, last, true).keySet());
          lastSlot = last;
        }
      }
      default -> {}
    }
  }

  private void acceptBlock(long slot, JsonNode event) {
    String reason = event.path("reason").asText();
    if (event.path("state").asText().equals("complete")) {
      completedMs.putIfAbsent(slot, timeline.nowMs());
      if (chain.aborted().contains(slot)) {
        verdict.fail("events: aborted block is complete", slot);
      }
    } else if (reason.equals("skipped") && chain.finalized().containsKey(slot)) {
      verdict.fail("events: finalized block is skipped", slot);
    } else if (reason.equals("aborted")) {
      aborted.add(slot);
      if (!chain.aborted().contains(slot)) {
        verdict.fail("events: block wrongly reported as aborted", slot);
      }
    }
  }

  private void acceptFinalized(long slot, JsonNode event) {
    Block block = chain.finalized().get(slot);
    if (block == null || !block.id().toString().equals(event.path("block_id").asText())) {
      verdict.fail("events: finalized block is not on the chain", slot);
    } else if (event.path("parent_slot").asLong() != block.parentSlot()) {
      verdict.fail("events: wrong parent", slot);
    }
    boolean repeated = !finalized.add(slot);
    if (slot <= lastSlot) {
      verdict.fail(repeated ? "events: finalized twice" : "events: out of order", slot);
    } else if (repeated) {
      repeatedAfterRestart++;
    }
    lastSlot = Math.max(lastSlot, slot);
  }

  boolean isInGap(long slot) {
    return inGap.contains(slot);
  }

  long lastSlot() {
    return lastSlot;
  }

  /// When the block was first reported complete, or [Timeline#NEVER].
  long completedMs(long slot) {
    return completedMs.getOrDefault(slot, Timeline.NEVER);
  }

  void report() {
    Set<Long> slots = timeline.checked(chain).keySet();
    for (long slot : slots) {
      if (inGap.contains(slot)) {
        if (!timeline.mayBeInGap(chain, slot)) {
          verdict.fail("events: gap covers an available block", slot);
        }
      } else if (timeline.isLost(slot)) {
        verdict.fail("events: withheld block not reported as a gap", slot);
      } else if (!finalized.contains(slot)) {
        verdict.fail("events: never finalized", slot);
      }
    }
    Verdict.line(
        "events",
        "%d of %d blocks finalized, %d with a parent change, %d in gaps, %d repeated after the restart; %d aborted"
            .formatted(
                slots.stream().filter(finalized::contains).count(),
                slots.size(),
                chain.reparented().stream().filter(finalized::contains).count(),
                inGap.size(),
                repeatedAfterRestart,
                aborted.size()));
  }
}
