package org.vexor.serve.stream.nats;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;

/// What the stream holds, from any publisher, as far as message IDs and headers show it; see
/// [NatsWriter] for their format. A message may be recorded more than once. Not thread-safe.
final class StreamContents {
  /// A batch in the stream.
  ///
  /// @param sha256 empty if it is unknown, as for the batches of earlier releases
  record Batch(long sequence, int firstShred, Optional<String> sha256) {}

  /// The messages of a slot that is not finalized in the stream.
  static final class Slot {
    /// The batches of all blocks of the slot, by message ID.
    final Map<String, Batch> batches = new HashMap<>();

    boolean isReplaced;

    /// The highest `before_shred` of a `voided` status.
    long voidBefore;
  }

  private static final int MAX_SLOTS = 4_096;

  /// The limit for each collection with an element per status: some hours of statuses.
  private static final int MAX_STATUSES = 1 << 16;

  private static final Pattern BATCH_ID = Pattern.compile("([0-9]{1,18}):([0-9]{1,9}):.*");
  private static final Pattern STATUS_ID =
      Pattern.compile(
          "\\{\"slot\":(?<slot>[0-9]{1,18}),\"status\":\"(?<status>\\w+)\""
              + "(,\"block_id\":\"(?<block>\\w+)\"|,\"\\w+\":(?<number>[0-9]{1,18}))?.*");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  private final Map<Long, Slot> slots = BoundedMaps.lru(MAX_SLOTS);

  /// The block ID of each `final` status, by slot.
  private final NavigableMap<Long, String> finals = new TreeMap<>();

  private final NavigableSet<Long> positions = new TreeSet<>();

  /// The slots in a `gap` that a publisher may fill.
  private final RangeSet<Long> gaps = TreeRangeSet.create();

  /// The slots that a `final` status has finalized or skipped, and those in a `stream_lost` gap.
  private final RangeSet<Long> decided = TreeRangeSet.create();

  /// The slots that a `complete`, `final`, `abandoned` or `gap` status accounts for.
  private final RangeSet<Long> reported = TreeRangeSet.create();

  private long expiredSlot = -1;

  /// The slot of a status message; empty for any other message.
  static OptionalLong statusSlot(Broker.Envelope message) {
    Matcher status = STATUS_ID.matcher(message.id());
    return status.matches()
        ? OptionalLong.of(Long.parseLong(status.group("slot")))
        : OptionalLong.empty();
  }

  /// Records a message that follows removed messages: the statuses up to its position may be gone.
  ///
  /// @return whether the next message must be passed too. Only the position of a `final` is exact,
  ///   and a status without a position shows that its publisher found no earlier `final`.
  boolean addAfterRemoval(Broker.Envelope message) {
    Matcher status = STATUS_ID.matcher(message.id());
    if (!status.matches()) {
      return true;
    }
    long position = number(message.headers().get(NatsWriter.POSITION_HEADER), -1);
    expiredSlot = Math.max(expiredSlot, position);
    return position >= 0 && !status.group("status").equals("final");
  }

  /// Records a message in the stream.
  void add(Broker.Envelope message) {
    Matcher batch = BATCH_ID.matcher(message.id());
    Matcher status = STATUS_ID.matcher(message.id());
    if (batch.matches()) {
      var added =
          new Batch(
              message.sequence(),
              Integer.parseInt(batch.group(2)),
              Optional.ofNullable(message.headers().get(NatsWriter.SHA256_HEADER)));
      slot(Long.parseLong(batch.group(1)))
          .batches
          .merge(
              message.id(),
              added,
              (known, _) ->
                  known.sequence() == added.sequence() && added.sha256().isEmpty() ? known : added);
    } else if (status.matches()) {
      addStatus(status, message.headers());
    }
  }

  private void addStatus(Matcher status, Map<String, String> headers) {
    long slot = Long.parseLong(status.group("slot"));
    long parent = Math.min(slot - 1, number(headers.get(NatsWriter.PARENT_HEADER), slot));
    long firstNumber = number(status.group("number"), slot);
    switch (status.group("status")) {
      case "final" -> {
        finals.putIfAbsent(slot, String.valueOf(status.group("block")));
        slots.keySet().removeIf(each -> each > parent && each <= slot);
        add(decided, parent + 1, slot);
        add(reported, parent + 1, slot);
      }
      case "complete" -> add(reported, parent + 1, slot);
      case "abandoned" -> add(reported, slot, slot);
      case "gap" -> {
        boolean isPermanent = status.group().contains(NatsWriter.STREAM_LOST);
        add(isPermanent ? decided : gaps, Math.min(firstNumber, slot), slot);
        expiredSlot = Math.max(expiredSlot, isPermanent ? slot : -1);
        add(reported, Math.min(firstNumber, slot), slot);
      }
      case "replaced" -> slot(slot).isReplaced = true;
      case "voided" -> slot(slot).voidBefore = Math.max(slot(slot).voidBefore, firstNumber);
      default -> {}
    }
    positions.add(number(headers.get(NatsWriter.POSITION_HEADER), -1));
    if (positions.size() > MAX_STATUSES) {
      positions.pollFirst();
    }
    if (finals.size() > MAX_STATUSES) {
      expiredSlot = Math.max(expiredSlot, finals.pollFirstEntry().getKey());
    }
  }

  private static long number(@Nullable String text, long fallback) {
    return text != null && NUMBER.matcher(text).matches() ? Long.parseLong(text) : fallback;
  }

  private static void add(RangeSet<Long> set, long firstSlot, long lastSlot) {
    set.add(Range.closedOpen(firstSlot, lastSlot + 1));
    if (set.asRanges().size() > MAX_STATUSES) {
      set.remove(set.asRanges().iterator().next());
    }
  }

  /// Returns the messages of a slot, in an object that later messages update.
  Slot slot(long slot) {
    return slots.computeIfAbsent(slot, _ -> new Slot());
  }

  /// The slots from `firstSlot` to `lastSlot` that have batches, in ascending order.
  List<Long> slotsWithBatches(long firstSlot, long lastSlot) {
    return slots.entrySet().stream()
        .filter(slot -> slot.getKey() >= firstSlot && slot.getKey() <= lastSlot)
        .filter(slot -> !slot.getValue().batches.isEmpty())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /// Whether the stream has the `final` status of this block.
  boolean isFinal(long slot, Hash blockId) {
    return blockId.toString().equals(finals.get(slot));
  }

  /// Whether the slot is finalized, skipped or in a `stream_lost` gap, and so needs no more
  /// messages.
  boolean isDecided(long slot) {
    return decided.contains(slot);
  }

  /// The slot up to which `final` statuses may have been published and be unknown here, since the
  /// stream's limits have removed them or the stream was lost; negative if there is none.
  long expiredSlot() {
    return expiredSlot;
  }

  boolean isInGap(long slot) {
    return gaps.contains(slot);
  }

  /// The highest position header up to `maxSlot`; negative if there is none.
  long position(long maxSlot) {
    return Objects.requireNonNullElse(positions.floor(maxSlot), -1L);
  }

  /// The first slot of the lowest gap; `Long.MAX_VALUE` if there is none.
  long firstGapSlot() {
    return gaps.isEmpty() ? Long.MAX_VALUE : gaps.span().lowerEndpoint();
  }

  /// The lowest slot that a status accounts for.
  OptionalLong firstReportedSlot() {
    return reported.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(reported.span().lowerEndpoint());
  }

  /// The lowest slot above `slot` that has batches and no status yet; `Long.MAX_VALUE` if none has.
  long firstOpenSlotAfter(long slot) {
    return slotsWithBatches(slot + 1, Long.MAX_VALUE).stream()
        .filter(each -> !reported.contains(each))
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /// The half-open ranges from `firstSlot` to `lastSlot` that no `final` or `gap` status covers.
  List<Range<Long>> unsettled(long firstSlot, long lastSlot) {
    return outside(decided, firstSlot, lastSlot).stream()
        .flatMap(range -> gaps.complement().subRangeSet(range).asRanges().stream())
        .toList();
  }

  /// The half-open ranges from `firstSlot` to `lastSlot` that no status accounts for.
  List<Range<Long>> unreported(long firstSlot, long lastSlot) {
    return outside(reported, firstSlot, lastSlot);
  }

  private static List<Range<Long>> outside(RangeSet<Long> set, long firstSlot, long lastSlot) {
    return firstSlot > lastSlot
        ? List.of()
        : List.copyOf(
            set.complement().subRangeSet(Range.closedOpen(firstSlot, lastSlot + 1)).asRanges());
  }

  /// Forgets the gaps, so that [#firstGapSlot] considers only those that are read again.
  void clearGaps() {
    gaps.clear();
  }

  void clear() {
    slots.clear();
    finals.clear();
    positions.clear();
    gaps.clear();
    decided.clear();
    reported.clear();
    expiredSlot = -1;
  }
}
