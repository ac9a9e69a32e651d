package org.vexor.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.runtime.finality.ChainListener;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.DecodeQueue;
import org.vexor.turbine.block.ShredArrivals;
import org.vexor.turbine.block.TransactionVisitor;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.store.ChainEntry;

/// Where a service subscribes to a node's data, in [Service#prepare]. Consumers run on the node's
/// threads and must not block.
@API(status = API.Status.STABLE)
public final class Subscriptions {
  /// If nothing else needs the entries, one block in this many is decoded to check its format.
  private static final int FORMAT_SAMPLE_INTERVAL = 16;

  DataShredSink dataShreds = DataShredSink.NONE;
  ShredSink shreds = ShredSink.NONE;
  ShredSink turbine = ShredSink.NONE;
  Optional<TransactionVisitor> visitor = Optional.empty();
  final List<ShredSource> sources = new ArrayList<>();
  final List<Consumer<ChainEntry>> unverifiedChain = new ArrayList<>();
  final List<ChainListener> chain = new ArrayList<>();
  Consumer<CrdsData.Vote> gossipVotes = _ -> {};
  private final List<BlockListener> blocks = new ArrayList<>();
  private final List<BlockListener> decodedBlocks = new ArrayList<>();
  private final List<BooleanSupplier> congestion = new ArrayList<>();

  /// Stops the events of a thread that outlives the node.
  volatile boolean isClosed;

  Subscriptions() {}

  /// Supplies a stream with every data shred, before [#shreds], and with the blocks and the chain.
  ///
  /// @hidden
  public void entries(EntryStream stream) {
    dataShreds = dataShreds.and(stream);
    blocks(stream);
    chain(stream::follow);
    unverifiedChain(stream::followUnverified);
  }

  /// Every verified shred, received or recovered. The last subscriber is called first.
  public void shreds(ShredSink sink) {
    shreds = sink.and(shreds);
  }

  /// The verified shreds that may be retransmitted: those from turbine, and those recovered.
  public void turbineShreds(ShredSink sink) {
    turbine = sink.and(turbine);
  }

  /// The outcome of every slot, before the finalized chain sees it. The last subscriber is called
  /// first, on the thread that delivers [#shreds].
  public void blocks(BlockListener listener) {
    blocks.addFirst(listener);
  }

  /// Like [#blocks], but earlier, on the thread that decoded the block. Calls never overlap.
  public void decodedBlocks(BlockListener listener) {
    decodedBlocks.addFirst(listener);
  }

  /// The transactions of every block as it is decoded. Unless the same object subscribes to
  /// [#decodedBlocks], blocks are then decoded on the thread that delivers [#shreds], which slows
  /// reception.
  ///
  /// @throws IllegalStateException if another service, or the node's sender, has subscribed to them
  public void transactions(TransactionVisitor value) {
    if (visitor.isPresent()) {
      throw new IllegalStateException(
          "a node has only one transaction visitor, which its sender needs too; use EarlyTransactions");
    }
    visitor = Optional.of(value);
  }

  /// The finalized chain: each block after its contents, or a gap.
  public void chain(Consumer<ChainEntry> consumer) {
    chain.add(ChainListener.of(consumer));
  }

  /// The chain that the leaders claim while finality cannot be verified. Its blocks must not be
  /// reported as finalized.
  public void unverifiedChain(Consumer<ChainEntry> consumer) {
    unverifiedChain.add(consumer);
  }

  /// The Tower votes that arrive through gossip.
  public void gossipVotes(Consumer<CrdsData.Vote> consumer) {
    gossipVotes = gossipVotes.andThen(consumer);
  }

  /// Pauses the backfill of old slots while `isCongested`, which must be thread-safe, returns true.
  public void backPressure(BooleanSupplier isCongested) {
    congestion.add(isCongested);
  }

  /// Adds a source of shreds besides turbine and repair.
  public void source(ShredSource source) {
    sources.add(source);
  }

  boolean isCongested() {
    for (BooleanSupplier each : congestion) {
      if (each.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  /// Returns the assembler's listener, which is a [DecodeQueue] unless the transaction visitor
  /// needs the assembler's thread.
  ///
  /// @param formats precedes all subscribers, and needs the entries of only a sample of blocks
  /// @param last follows all subscribers, and needs no entries
  BlockListener blockListener(BlockChecks checks, BlockListener formats, BlockListener last) {
    BlockListener onDecoder = fanOut(Stream.concat(Stream.of(formats), decodedBlocks.stream()));
    BlockListener onAssembler = fanOut(Stream.concat(blocks.stream(), Stream.of(last)));
    if (visitor.isPresent()
        && !(visitor.get() instanceof BlockListener listener && decodedBlocks.contains(listener))) {
      return fanOut(Stream.of(onDecoder, onAssembler));
    }
    boolean isSampled =
        blocks.isEmpty() && decodedBlocks.isEmpty() && checks.equals(BlockChecks.NONE);
    return new DecodeQueue(checks, onDecoder, onAssembler, isSampled ? FORMAT_SAMPLE_INTERVAL : 1);
  }

  /// Passes an event to each listener, until the node is closed.
  <T> void dispatch(List<T> listeners, Consumer<T> event) {
    for (int i = 0; i < listeners.size() && !isClosed; i++) {
      event.accept(listeners.get(i));
    }
  }

  ChainListener chainListener(List<ChainListener> all) {
    return new ChainListener() {
      @Override
      public void finalized(FinalBlock block) {
        dispatch(all, each -> each.finalized(block));
      }

      @Override
      public void gap(ChainEntry.Gap gap) {
        dispatch(all, each -> each.gap(gap));
      }

      @Override
      public void unverified(FinalBlock block) {
        dispatch(all, each -> each.unverified(block));
      }

      @Override
      public void unverifiedGap(ChainEntry.Gap gap) {
        dispatch(all, each -> each.unverifiedGap(gap));
      }
    };
  }

  private BlockListener fanOut(Stream<BlockListener> listeners) {
    List<BlockListener> all = listeners.toList();
    return new BlockListener() {
      @Override
      public void arrived(ShredArrivals arrivals) {
        dispatch(all, each -> each.arrived(arrivals));
      }

      @Override
      public void finished(BlockSummary block) {
        dispatch(all, each -> each.finished(block));
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {
        dispatch(all, each -> each.abandoned(partial, reason));
      }

      @Override
      public void aborted(BlockSummary partial) {
        dispatch(all, each -> each.aborted(partial));
      }

      @Override
      public void lost(BlockSummary partial) {
        dispatch(all, each -> each.lost(partial));
      }

      @Override
      public void replaced(BlockRef by) {
        dispatch(all, each -> each.replaced(by));
      }
    };
  }
}
