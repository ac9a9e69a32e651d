package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.solana.Hash;

/// Tracks which messages of unfinalized slots the JetStream stream holds, from any publisher. It
/// learns this node's messages from their acknowledgements, and those of other publishers by
/// reading their IDs from the stream. Not thread-safe.
///
/// The message ID of an entry batch is `SLOT:FIRST_SHRED:CRC`, and that of a slot status is the
/// status JSON itself. If the message belongs to a block that replaces another block of the same
/// slot, its ID ends in `:BLOCK_ID`.
final class StreamContents {
  /// The messages of one slot. A slot can have several competing blocks; "this node's block" is the
  /// one that this node is currently publishing.
  static final class Slot {
    /// The first shred index of each batch in the stream, by message ID.
    final Map<String, Integer> batches = new HashMap<>();

    /// Whether the stream has a `replaced` status for this slot.
    boolean isReplaced;

    /// The entries of [#batches] that belong to this node's block.
    final Map<String, Integer> ownBatches = new HashMap<>();

    /// The ID of this node's block, if that block replaces another one.
    Optional<Hash> replacement = Optional.empty();

    /// The completion event of this node's block; present once all its batches are in the stream.
    Optional<StreamEvent.Completed> completion = Optional.empty();

    /// Whether this slot has already been counted as lost.
    boolean isLost;
  }

  private static final int MAX_SLOTS = 4_096;

  /// The maximum number of other publishers' messages that one scan reads: about 13 s of mainnet
  /// traffic.
  private static final int MAX_SCANNED_MESSAGES = 1_024;

  private static final int MAX_ACKNOWLEDGED = 1 << 16;
  private static final Pattern BATCH_ID = Pattern.compile("([0-9]{1,18}):([0-9]{1,9}):.*");
  private static final Pattern REPLACED_STATUS_ID =
      Pattern.compile("\\{\"slot\":([0-9]{1,18}),\"status\":\"replaced\".*");

  private final NavigableMap<Long, Slot> slots = new TreeMap<>();

  /// The sequence numbers above [#scannedSequence] that were acknowledged to this node, and so need
  /// not be read.
  private final NavigableSet<Long> acknowledgedSequences = new TreeSet<>();

  /// The sequence number up to which the stream has been scanned.
  private long scannedSequence;

  /// Returns the state of a slot, and creates it if necessary. The lowest slot is dropped when
  /// there are more than [#MAX_SLOTS].
  Slot slot(long slotNumber) {
    Slot slot = slots.computeIfAbsent(slotNumber, _ -> new Slot());
    if (slots.size() > MAX_SLOTS) {
      slots.pollFirstEntry();
    }
    return slot;
  }

  /// A modifiable view of the slots up to and including `slotNumber`.
  NavigableMap<Long, Slot> upTo(long slotNumber) {
    return slots.headMap(slotNumber, true);
  }

  /// Records a message of this node that the server has acknowledged.
  void onAcknowledged(long sequence, String id) {
    recordMessage(id);
    if (sequence > scannedSequence
        && acknowledgedSequences.add(sequence)
        && acknowledgedSequences.size() > MAX_ACKNOWLEDGED) {
      acknowledgedSequences.pollFirst();
    }
  }

  private void recordMessage(String id) {
    Matcher batch = BATCH_ID.matcher(id);
    if (batch.matches()) {
      slot(Long.parseLong(batch.group(1))).batches.put(id, Integer.valueOf(batch.group(2)));
      return;
    }
    Matcher replaced = REPLACED_STATUS_ID.matcher(id);
    if (replaced.matches()) {
      slot(Long.parseLong(replaced.group(1))).isReplaced = true;
    }
  }

  /// Reads the IDs of the messages that other publishers have added since the last scan, up to
  /// `lastSequence` and limited to about the newest [#MAX_SCANNED_MESSAGES]. With one publisher, or
  /// with several that receive the same blocks, there are few such messages or none.
  void scan(Broker broker, long lastSequence) throws IOException {
    scannedSequence =
        Math.max(
            scannedSequence, lastSequence - acknowledgedSequences.size() - MAX_SCANNED_MESSAGES);
    for (; scannedSequence < lastSequence; scannedSequence++) {
      if (!acknowledgedSequences.contains(scannedSequence + 1)) {
        broker.idAt(scannedSequence + 1).ifPresent(this::recordMessage);
      }
    }
    acknowledgedSequences.headSet(scannedSequence, true).clear();
  }

  /// Clears all state. Called when the server has lost messages or the cluster has restarted.
  void clear() {
    slots.clear();
    acknowledgedSequences.clear();
    scannedSequence = 0;
  }
}
