package org.vexor.turbine.entries;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// The entries that one consumer has received in pieces, ahead of their batches. When such a batch
/// is complete, the consumer receives only its other entries.
public final class SentPieces {
  /// The first entries of a batch.
  ///
  /// @param bytes their size, without the count
  public record Prefix(int entries, int bytes) {
    static final Prefix EMPTY = new Prefix(0, 0);

    /// Returns the event without these entries; empty if it is a batch that has no others.
    public Optional<StreamEvent> removeFrom(StreamEvent event) {
      if (entries == 0 || !(event instanceof StreamEvent.Batch batch)) {
        return Optional.of(event);
      }
      long restEntries = littleEndian(batch.bytes()).getLong(0) - entries;
      if (restEntries == 0) {
        return Optional.empty();
      }
      // The copy begins early, to have room for the count.
      byte[] rest = Arrays.copyOfRange(batch.bytes(), bytes, batch.bytes().length);
      littleEndian(rest).putLong(0, restEntries);
      return Optional.of(batch.withEntriesFrom(entries, rest));
    }
  }

  private final NavigableMap<Long, Prefix> prefixes = new TreeMap<>();

  /// Records a piece if it continues those that were sent, and returns whether it does.
  public boolean add(StreamEvent.Batch piece) {
    Long key = key(piece.slot(), piece.firstShred());
    Prefix sent = prefixes.getOrDefault(key, Prefix.EMPTY);
    if (sent.entries() != piece.precedingEntries()) {
      return false;
    }
    prefixes.put(
        key,
        new Prefix(
            sent.entries() + (int) littleEndian(piece.bytes()).getLong(0),
            sent.bytes() + piece.bytes().length - Long.BYTES));
    return true;
  }

  /// Returns and forgets what has been sent of an event, which is nothing unless it is a batch.
  public Prefix remove(StreamEvent event) {
    return event instanceof StreamEvent.Batch batch && !prefixes.isEmpty()
        ? Objects.requireNonNullElse(
            prefixes.remove(key(batch.slot(), batch.firstShred())), Prefix.EMPTY)
        : Prefix.EMPTY;
  }

  /// Forgets the pieces of a slot whose block has no more batches for the consumer.
  public void clear(long slot) {
    if (!prefixes.isEmpty()) {
      prefixes.subMap(key(slot, 0), true, key(slot, 0xffff), true).clear();
    }
  }

  private static long key(long slot, int firstShred) {
    return slot << Short.SIZE | firstShred;
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
