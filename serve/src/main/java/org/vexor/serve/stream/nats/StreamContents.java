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
  private static final int MAX_SCAN = 1_024;

  private static final int MAX_ACKNOWLEDGED = 1 << 16;
  private static final Pattern BATCH = Pattern.compile("([0-9]{1,18}):([0-9]{1,9}):.*");
  private static final Pattern REPLACED =
      Pattern.compile("\\{\"slot\":([0-9]{1,18}),\"status\":\"replaced\".*");

  private final NavigableMap<Long, Slot> slots = new TreeMap<>();

  /// The sequence numbers above [#scanned] that were acknowledged to this node, and so need not be
  /// read.
  private final NavigableSet<Long> acknowledged = new TreeSet<>();

  /// The sequence number up to which the stream has been scanned.
  private long scanned;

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
    add(id);
    if (sequence > scanned
        && acknowledged.add(sequence)
        && acknowledged.size() > MAX_ACKNOWLEDGED) {
      acknowledged.pollFirst();
    }
  }

  private void add(String id) {
    Matcher batch = BATCH.matcher(id);
    if (batch.matches()) {
      slot(Long.parseLong(batch.group(1))).batches.put(id, Integer.valueOf(batch.group(2)));
      return;
    }
    Matcher replaced = REPLACED.matcher(id);
    if (replaced.matches()) {
      slot(Long.parseLong(replaced.group(1))).isReplaced = true;
    }
  }

  /// Reads the IDs of the messages that other publishers have added since the last scan, up to
  /// `lastSequence` and limited to about the newest [#MAX_SCAN]. With one publisher, or with
  /// several that receive the same blocks, there are few such messages or none.
  void scan(Broker broker, long lastSequence) throws IOException {
    scanned = Math.max(scanned, lastSequence - acknowledged.size() - MAX_SCAN);
    for (; scanned < lastSequence; scanned++) {
      if (!acknowledged.contains(scanned + 1)) {
        broker.idAt(scanned + 1).ifPresent(this::add);
      }
    }
    acknowledged.headSet(scanned, true).clear();
  }

  /// Clears all state. Called when the server has lost messages or the cluster has restarted.
  void clear() {
    slots.clear();
    acknowledged.clear();
    scanned = 0;
  }
}
