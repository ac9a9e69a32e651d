package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.vexor.base.BoundedMaps;
import org.vexor.proto.SubscribeRequest;
import org.vexor.serve.stream.access.Disconnect;

/// Keeps the automatic reconnection of Yellowstone's client libraries from hiding lost data from
/// the application. There is one instance for each call, confined to the stream thread.
///
/// These libraries track their position through block meta updates. They add `blocks_meta` and
/// `slots` filters of their own, and hide the updates that name only those. The TypeScript client 7
/// (like the Rust client 13, which it wraps) also does the following:
///
/// - It adds no filter if the application has a `blocks_meta` filter. Its first call then differs
///   from that of a client without reconnection at most in the tonic version of its user agent. A
///   call that resumes has the header `x-min-context-slot`.
/// - It retries most errors without a limit, from two slots before the last block meta. After
///   `OUT_OF_RANGE`, or before the first block meta, it silently continues with live blocks.
/// - It drops a transaction, entry or slot status whose slot and index or status it has seen since
///   the slot's last `SLOT_CREATED_BANK`.
final class AutoReconnect {
  /// What a request reveals about its client's reconnection.
  private enum Mode {
    OFF,

    /// The request has only the application's filters, but the headers are those of a client that
    /// adds none for its reconnection.
    UNKNOWN,

    /// The TypeScript client has added its filter.
    TYPESCRIPT,

    /// Another library has added a filter. The Rust client 17 resumes from the last confirmed slot.
    OTHER
  }

  /// The prefix of the filters that libraries add, such as `__reconn` and `__autoreconnect`.
  private static final String INTERNAL_PREFIX = "__";

  private static final String TYPESCRIPT_FILTER = "__autoreconnect";

  /// The user agents of the TypeScript releases with reconnection, up to 7.0.1. Their binaries fix
  /// the version of tonic, whereas a Rust program has the one that its build selected.
  private static final Pattern TYPESCRIPT_USER_AGENT = Pattern.compile("tonic/0\\.14\\.[3-6]\\b");

  /// How many slots before its last block meta the TypeScript client resumes.
  private static final int REWOUND_SLOTS = 2;

  /// The maximum number of blocks that a library receives again when it resumes.
  private static final int REPEATED_BLOCKS = REWOUND_SLOTS + 1;

  /// Helius's libraries resume 31 slots before their latest slot status of any kind.
  static final int MAX_STATUS_LEAD_SLOTS = 16;

  private static final int MAX_DEAD_SLOTS = 256;

  private static final Set<Status.Code> RETRIED_CODES =
      Set.of(Status.Code.OUT_OF_RANGE, Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);

  /// The slots for which `SLOT_DEAD` was sent, and whose next block has not started.
  private final NavigableSet<Long> deadSlots = new TreeSet<>();

  private volatile Mode mode = Mode.OFF;
  private volatile boolean hasTypeScriptUserAgent;
  private volatile boolean retriesEveryStatus;

  /// Whether a library has opened this call to resume an earlier one.
  private volatile boolean isResumed;

  private long blockMetaCount;
  private long lastBlockMetaSlot;
  private boolean hasFinalizedSlot;

  /// Whether the library's position is past a gap, or on a chain that no longer exists.
  private boolean isPositionInvalid;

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

  /// Reads the call's request headers from `header`, which returns an empty string for an absent
  /// one. Thread-safe.
  void onHeaders(UnaryOperator<String> header) {
    String userAgent = header.apply("user-agent");
    hasTypeScriptUserAgent = TYPESCRIPT_USER_AGENT.matcher(userAgent).lookingAt();
    retriesEveryStatus = header.apply("x-sdk-name").startsWith("laserstream");
    isResumed = userAgent.contains("tonic/") && !header.apply("x-min-context-slot").isEmpty();
  }

  /// Whether the library is Helius's, which reports no status to the application, and would resume
  /// before a gap for ever.
  boolean retriesEveryStatus() {
    return retriesEveryStatus;
  }

  /// Determines from the call's latest request whether its client may reconnect automatically.
  /// Thread-safe.
  void onRequest(SubscribeRequest request) {
    Set<String> names = request.getBlocksMetaMap().keySet();
    if (needsUnnamedBlockMeta(request)) {
      mode = Mode.TYPESCRIPT;
    } else if (names.stream().anyMatch(AutoReconnect::isInternal)) {
      mode = Mode.OTHER;
    } else {
      mode = !names.isEmpty() && (hasTypeScriptUserAgent || isResumed) ? Mode.UNKNOWN : Mode.OFF;
    }
  }

  void onBlockMeta(long slot) {
    blockMetaCount++;
    lastBlockMetaSlot = slot;
  }

  void onFinalized() {
    hasFinalizedSlot = true;
  }

  /// Records that the slot's block was retracted.
  void onDead(long slot) {
    if (mode != Mode.OFF) {
      BoundedMaps.addEvictingLowest(deadSlots, slot, MAX_DEAD_SLOTS);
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

  /// Records that the call is about to end at a gap that begins at `firstSlot`.
  void onFatalGap(long firstSlot) {
    isPositionInvalid |= lastBlockMetaSlot - REWOUND_SLOTS > firstSlot;
  }

  /// Records that the cluster has restarted at a lower slot.
  void onChainReset() {
    isPositionInvalid = true;
  }

  /// Returns the status that ends the call in place of `status`. It is `FAILED_PRECONDITION`, which
  /// no library retries, if an automatic retry could skip data or be repeated for ever.
  Status finalStatus(Disconnect reason, Status status) {
    Status.Code code = status.getCode();
    return mode != Mode.OFF && RETRIED_CODES.contains(code) && !isRetrySafe(reason, code)
        ? Status.FAILED_PRECONDITION.withDescription(status.getDescription())
        : status;
  }

  private boolean isRetrySafe(Disconnect reason, Status.Code code) {
    if (code == Status.Code.OUT_OF_RANGE || isPositionInvalid) {
      return false;
    }
    // A client that may have no reconnection keeps its code at a gap. If it has, it resumes before
    // the gap, and its next call is recognized.
    if (reason == Disconnect.GAP && (mode != Mode.UNKNOWN || isResumed)) {
      return false;
    }
    if (isResumed && reason == Disconnect.SHUTDOWN) {
      return true;
    }
    // A resumed call must have advanced, or the same failure could recur unnoticed. A slow client
    // loses its queued updates, which may include the first block metas.
    boolean needsProgress = isResumed || code == Status.Code.RESOURCE_EXHAUSTED;
    return blockMetaCount > (needsProgress ? REPEATED_BLOCKS : 0)
        && (mode != Mode.OTHER || hasFinalizedSlot);
  }
}
