package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.proto.SubscribeRequest;
import org.vexor.serve.stream.access.Disconnect;

/// Keeps the automatic reconnection of Yellowstone's client libraries from hiding lost data from
/// the application. There is one instance for each call, confined to the stream thread.
///
/// These libraries track their position through block meta updates. They add `blocks_meta` and
/// `slots` filters of their own, and hide the updates that name only those. The TypeScript client 7
/// (like the Rust client 13, which it wraps) also does the following:
///
/// - It adds no filter if the application has a `blocks_meta` filter. Its request then equals that
///   of any other client built on tonic.
/// - It retries most errors without a limit, from two slots before the last block meta. After
///   `OUT_OF_RANGE`, or before the first block meta, it silently continues with live blocks.
/// - It drops a transaction, entry or slot status whose slot and index or status it has seen since
///   the slot's last `SLOT_CREATED_BANK`.
final class AutoReconnect {
  /// What a request reveals about its client's reconnection.
  private enum Mode {
    OFF,

    /// A client built on tonic, with only the application's filters. It may be the TypeScript
    /// client with reconnection.
    UNKNOWN,

    /// The TypeScript client has added its filter.
    TYPESCRIPT,

    /// Another library has added a filter. The Rust client 17 resumes from the last confirmed slot.
    OTHER
  }

  /// The prefix of the filters that libraries add, such as `__reconn` and `__autoreconnect`.
  private static final String INTERNAL_PREFIX = "__";

  private static final String TYPESCRIPT_FILTER = "__autoreconnect";

  /// The maximum number of blocks that a library receives again when it resumes.
  private static final int REPEATED_BLOCKS = 3;

  private static final int MAX_DEAD_SLOTS = 256;

  private static final Set<Status.Code> RETRIED_CODES =
      Set.of(Status.Code.OUT_OF_RANGE, Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);

  /// The slots for which `SLOT_DEAD` was sent, and whose next block has not started.
  private final NavigableSet<Long> deadSlots = new TreeSet<>();

  private volatile Mode mode = Mode.OFF;
  private BlockMetaOrder blockMetaOrder = new BlockMetaOrder();
  private long blockMetaCount;
  private boolean hasFinalizedSlot;

  /// Whether a filter was added by a client library rather than by its application.
  static boolean isInternal(String filterName) {
    return filterName.startsWith(INTERNAL_PREFIX);
  }

  /// Whether block meta updates must be sent without filter names. The TypeScript client holds back
  /// a repeated block until its block meta arrives, but first drops any update that names only its
  /// own filter, and so would lose the block.
  static boolean needsUnnamedBlockMeta(SubscribeRequest request) {
    return request.getBlocksMetaMap().keySet().equals(Set.of(TYPESCRIPT_FILTER));
  }

  /// Determines from the call's latest request whether its client may reconnect automatically.
  /// Thread-safe.
  void onRequest(SubscribeRequest request, String userAgent) {
    Set<String> names = request.getBlocksMetaMap().keySet();
    if (needsUnnamedBlockMeta(request)) {
      mode = Mode.TYPESCRIPT;
    } else if (names.stream().anyMatch(AutoReconnect::isInternal)) {
      mode = Mode.OTHER;
    } else {
      mode = !names.isEmpty() && userAgent.contains("tonic/") ? Mode.UNKNOWN : Mode.OFF;
    }
  }

  /// Forgets the call's position, because it restarts at another slot.
  void reset() {
    blockMetaOrder = new BlockMetaOrder();
  }

  /// Sends a block meta update by running `send`. If the application did not ask for it, it waits
  /// for that of the block's parent.
  void sendBlockMeta(long slot, long parent, Runnable send) {
    blockMetaCount++;
    if (mode == Mode.TYPESCRIPT) {
      blockMetaOrder.add(slot, parent, send);
      return;
    }
    send.run();
    if (mode == Mode.UNKNOWN) {
      blockMetaOrder.add(slot, parent, () -> {});
    }
  }

  void onFinalized(long slot) {
    hasFinalizedSlot = true;
    blockMetaOrder.onFinalized(slot);
  }

  /// Records that the slot's block was retracted.
  void onDead(long slot) {
    blockMetaOrder.onDead(slot);
    if (mode != Mode.OFF && deadSlots.add(slot) && deadSlots.size() > MAX_DEAD_SLOTS) {
      deadSlots.pollFirst();
    }
  }

  /// Whether the library may drop another `SLOT_DEAD` for the slot as a duplicate.
  boolean mayHideDead(long slot) {
    return deadSlots.contains(slot);
  }

  /// Records that a block of the slot starts, and returns whether the library needs
  /// `SLOT_CREATED_BANK` to accept it, because it replaces a retracted block.
  boolean onBankCreated(long slot) {
    return deadSlots.remove(slot);
  }

  /// Returns the status that ends the call in place of `status`. It is `FAILED_PRECONDITION`, which
  /// no library retries, if a retry could skip data or be repeated for ever: at a gap, before the
  /// call has advanced the library's position, and while that position is past a missing block.
  Status finalStatus(Disconnect reason, Status status) {
    return reason == Disconnect.GAP || !canResume() ? withoutRetry(status) : status;
  }

  private boolean canResume() {
    return blockMetaCount > REPEATED_BLOCKS
        && switch (mode) {
          case OFF, TYPESCRIPT -> true;
          case UNKNOWN -> !blockMetaOrder.isWaiting();
          case OTHER -> hasFinalizedSlot;
        };
  }

  /// Returns `status`, with a code that the library passes to its application.
  Status withoutRetry(Status status) {
    return mode != Mode.OFF && RETRIED_CODES.contains(status.getCode())
        ? Status.FAILED_PRECONDITION.withDescription(status.getDescription())
        : status;
  }
}
