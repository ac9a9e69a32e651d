package org.vexor.node.stream;

import java.io.IOException;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.vexor.node.stream.grpc.GrpcCall;
import org.vexor.node.stream.grpc.GrpcStatus;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Gives clients the blocks of slots that went by, out of the ledger, each by a virtual thread.
final class Replay {
  /// Each reads as fast as its client does.
  private static final int MOST = 8;

  /// A slot that is not whole when so many newer ones have begun never will be.
  private static final int LATE_SLOTS = 32;

  private static final Duration PAUSE = Duration.ofMillis(20);

  private final StoreContent ledger;
  private final LongSupplier newest;
  private final KnownTables tables;
  private final Semaphore places = new Semaphore(MOST);

  /// @param newest slot that has begun
  Replay(StoreContent ledger, LongSupplier newest, KnownTables tables) {
    this.tables = tables;
    this.ledger = ledger;
    this.newest = newest;
  }

  /// The first slot that it can give; 0 while there is none.
  long first() {
    NavigableMap<Long, Integer> slots = ledger.slots();
    return slots.isEmpty() ? 0 : slots.firstKey();
  }

  /// Starts to give the slots from one to another, the last one too. What is wrong ends the call.
  void start(GrpcCall call, GeyserRequest request, long from, long last) {
    if (from < first()) {
      call.end(
          GrpcStatus.INVALID_ARGUMENT,
          "from_slot %d: the ledger begins with slot %d".formatted(from, first()));
    } else {
      begin(call, () -> run(call, request, from, last));
    }
  }

  /// Starts to give blocks as they become final.
  ///
  /// @param isWanted false when the client has asked for something else
  void follow(GrpcCall call, GeyserRequest request, BooleanSupplier isWanted) {

    long from = ledger.finality().last().map(last -> last.lastSlot() + 1).orElse(-1L);
    begin(call, () -> follow(new Client(call, request), from, isWanted));
  }

  /// What a client reads, and its own feed.
  private final class Client {
    private final GrpcCall call;
    private final GeyserFeed feed;
    private final StoredSlots slots;

    private Client(GrpcCall call, GeyserRequest request) {
      this.call = call;
      feed = GeyserFeed.of(call, request, tables);
      slots = new StoredSlots(ledger, feed);
    }

    /// Waits until the client has room and the block is whole, or never will be.
    private void give(long slot) throws IOException, InterruptedException {
      while (!call.isEnded()
          && (!call.hasRoom() || !(slots.give(slot) || newest.getAsLong() > slot + LATE_SLOTS))) {
        Thread.sleep(PAUSE);
      }
    }
  }

  /// By a thread of its own, as fast as the client reads.
  private interface Reading {
    void run() throws IOException, InterruptedException;
  }

  private void begin(GrpcCall call, Reading reading) {
    if (places.tryAcquire()) {
      Thread.ofVirtual().name("replay").start(() -> run(call, reading));
    } else {
      call.end(
          GrpcStatus.RESOURCE_EXHAUSTED,
          "%d others read out of the ledger; try again later".formatted(MOST));
    }
  }

  private void run(GrpcCall call, Reading reading) {
    try {
      reading.run();
    } catch (IOException e) {
      call.end(GrpcStatus.UNAVAILABLE, "the ledger cannot be read: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      places.release();
    }
  }

  private void run(GrpcCall call, GeyserRequest request, long from, long last)
      throws IOException, InterruptedException {
    var client = new Client(call, request);
    for (long slot = from; slot <= last && !call.isEnded(); slot++) {
      client.give(slot);
    }
  }

  private void follow(Client client, long from, BooleanSupplier isWanted)
      throws IOException, InterruptedException {
    long next = from;
    while (!client.call.isEnded() && isWanted.getAsBoolean()) {
      Optional<ChainEntry> found = ledger.finality().from(next);
      if (found.isEmpty() || !client.call.hasRoom()) {
        Thread.sleep(PAUSE);
        continue;
      }
      ChainEntry entry = found.get();
      boolean isPurged = next >= 0 && next < entry.firstSlot();
      if (!isPurged
          && entry instanceof ChainEntry.Block(BlockRef block, long _)
          && client.slots.give(block.slot())) {
        client.feed.finalized(block.slot(), block.id());
        next = block.slot() + 1;
      } else {
        client.call.end(
            GrpcStatus.OUT_OF_RANGE,
            entry instanceof ChainEntry.Gap gap
                ? gap.describe()
                : "slot " + next + " is no longer in the ledger");
        return;
      }
    }
  }
}
