package org.vexor.base;

import java.util.Map;

/// Divides a node's heap and direct memory among its buffers, caches and connections. Thread-safe.
///
/// From [#MIN_HEAP_MIB], each limit grows linearly with the heap, so that the estimated costs of
/// all limits together fit the heap. They also fit the direct memory, whose default limit is the
/// size of the heap. From [#FULL_HEAP_MIB] each limit has its full value, although the costs fit
/// only from [#FULL_COST_MIB].
public enum MemoryBudget {
  /// MiB for everything that has no limit of its own: the gossip table, leader schedules, fixed
  /// tables and garbage. The packet rings are its direct memory.
  RESERVE(64, 128, Cost.MIB, Cost.MIB),
  /// MiB of shreds in open slots. The minimum holds a block of the maximum size.
  ASSEMBLER(40, 256, Cost.MIB, 0),
  /// MiB of blocks that are cached for the repair requests of peers.
  REPAIR_CACHE(2, 64, Cost.MIB, 0),
  /// MiB of shreds in incomplete entry batches of the streams.
  ENTRY_BATCHES(6, 64, Cost.MIB, 0),
  /// MiB of entry batches in the log of the streams.
  STREAM_LOG(4, 64, Cost.MIB, 0),
  /// MiB in the queues of all gRPC calls. Ended calls may hold a quarter as much again.
  STREAM_QUEUES(12, 128, Cost.MIB * 5 / 4, 0),
  /// Stream subscriptions. Their transport buffers are direct memory.
  STREAM_SUBSCRIBERS(64, 256, 2 * Cost.CONNECTION, 256 * Cost.KIB),
  /// Connections to each stream port beyond the subscriptions, so that unary calls still work and
  /// an excess subscriber gets an error message.
  STREAM_SPARE_CONNECTIONS(64, 768, 2 * Cost.CONNECTION, 0),
  /// Accounts in the filters of all gRPC subscriptions.
  STREAM_ACCOUNTS(100_000, 2_500_000, Cost.ACCOUNT, 0),
  /// Filters of all gRPC subscriptions. Each further one counts as [#ACCOUNTS_PER_FILTER] accounts.
  STREAM_FILTERS(10_000, 100_000, Cost.FILTER, 0),
  /// MiB of cached address lookup tables.
  LOOKUP_TABLES(2, 64, Cost.MIB, 0),
  /// MiB of one gRPC request, and of all that are being parsed.
  GRPC_REQUEST(4, 4, 5 * Cost.MIB, 0),
  /// MiB of gRPC requests that are arriving or waiting to be parsed.
  GRPC_PENDING_REQUESTS(8, 256, 0, Cost.MIB),
  /// MiB of HTTP/2 receive windows of all gRPC connections.
  GRPC_WINDOWS(8, 1_024, 0, Cost.MIB),
  /// Connections to each of the two HTTP servers, for monitoring and JSON-RPC.
  HTTP_CONNECTIONS(512, 4_096, 2 * Cost.CONNECTION, 0),
  /// MiB of requests and unsent responses of all HTTP servers.
  HTTP_BUFFERS(16, 256, Cost.MIB / 2, Cost.MIB),
  /// MiB of large JSON-RPC requests in progress, and of large responses for WebSockets.
  RPC_MESSAGES(6, 64, Cost.MIB, 0),
  /// Concurrent JSON-RPC calls. Half as many again are reserved, and each may buffer 256 KiB.
  RPC_CALLS(32, 512, 384 * Cost.KIB, 0),
  /// JSON-RPC subscriptions to signatures, and as many to everything else.
  RPC_SUBSCRIPTIONS(1_000, 20_000, 2_560, 0),
  /// MiB of one message from the upstream WebSocket, of which four copies exist while it is
  /// forwarded. The queue of requests takes a quarter of this limit.
  RPC_UPSTREAM_MESSAGE(1, 32, Cost.MIB * 17 / 4, 0),
  /// Connections to the Votor port, and a quarter as many handshakes. Most of their memory is
  /// native, and must fit into the RAM beside the heap.
  VOTOR_CONNECTIONS(256, 4_000, Cost.CONNECTION / 2, 0),
  /// Transactions that are being retried, with their histories.
  RETRY_POOL(2_048, 65_536, 3 * Cost.KIB, 0);

  /// The smallest heap that all limits fit.
  public static final int MIN_HEAP_MIB = 224;

  /// The smallest heap at which all limits have their full values. A node on a host with 4 GiB of
  /// RAM has more, even if the kernel reserves half a GiB.
  public static final int FULL_HEAP_MIB = 1_536;

  /// A heap that the full values of all limits fit together.
  static final int FULL_COST_MIB = 2_048;

  /// The number of accounts that take as much memory as one filter.
  public static final int ACCOUNTS_PER_FILTER = Cost.FILTER / Cost.ACCOUNT;

  /// The heap that objects can use in this process.
  public static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// Sizes in bytes.
  private static final class Cost {
    static final int KIB = 1 << 10;
    static final int MIB = 1 << 20;
    static final int ACCOUNT = 60;
    static final int FILTER = 600;
    static final int CONNECTION = 8 * KIB;
  }

  private final int min;
  private final int full;
  private final long heapBytesPerUnit;
  private final long directBytesPerUnit;

  MemoryBudget(int min, int full, long heapBytesPerUnit, long directBytesPerUnit) {
    this.min = min;
    this.full = full;
    this.heapBytesPerUnit = heapBytesPerUnit;
    this.directBytesPerUnit = directBytesPerUnit;
  }

  /// The limit in this process.
  public int limit() {
    return limit(HEAP_BYTES);
  }

  /// The limit in this process in bytes, for a limit whose unit is MiB.
  public long bytes() {
    return (long) limit() << 20;
  }

  /// The limit with `heapBytes` of usable heap.
  public int limit(long heapBytes) {
    if (heapBytes >= usableBytes(FULL_HEAP_MIB)) {
      return full;
    }
    long low = usableBytes(MIN_HEAP_MIB);
    long high = usableBytes(FULL_COST_MIB);
    return (int) (min + (full - min) * (Math.max(heapBytes, low) - low) / (high - low));
  }

  /// The least that `Runtime.maxMemory` reports for an `-Xmx` of `heapMib`. The serial collector
  /// omits one survivor space, which is up to a thirtieth of the heap.
  public static long usableBytes(long heapMib) {
    return (heapMib << 20) / 30 * 29;
  }

  /// Whether all limits together fit `heapBytes` of usable heap, and as much direct memory.
  ///
  /// @param overrides the limits that the user has set
  public static boolean fits(long heapBytes, Map<MemoryBudget, Integer> overrides) {
    long heap = 0;
    long direct = 0;
    for (MemoryBudget budget : values()) {
      long limit = overrides.getOrDefault(budget, budget.limit(heapBytes));
      heap += limit * budget.heapBytesPerUnit;
      direct += limit * budget.directBytesPerUnit;
    }
    return Math.max(heap, direct) <= heapBytes;
  }

  /// A value for `-Xmx`, in MiB, that is larger than `heapBytes` and that all limits fit.
  ///
  /// @param overrides the limits that the user has set
  public static long requiredHeapMib(long heapBytes, Map<MemoryBudget, Integer> overrides) {
    long heapMib = MIN_HEAP_MIB;
    while (usableBytes(heapMib) <= heapBytes || !fits(usableBytes(heapMib), overrides)) {
      heapMib += Long.highestOneBit(heapMib) / 4;
    }
    return heapMib;
  }
}
