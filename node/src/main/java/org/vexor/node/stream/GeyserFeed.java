package org.vexor.node.stream;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.node.stream.grpc.GrpcBundles;
import org.vexor.node.stream.grpc.GrpcCall;
import org.vexor.node.stream.grpc.GrpcMethod;
import org.vexor.node.stream.grpc.GrpcStatus;
import org.vexor.node.stream.grpc.ProtoWriter;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.PohResult;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// `geyser.Geyser/Subscribe`, as far as shreds tell: transactions without what became of them,
/// entries, blocks, slots. Fields: yellowstone-grpc, geyser.proto, SubscribeUpdate.
final class GeyserFeed implements EntryListener, BlockListener, GrpcMethod {
  static final String PATH = "/geyser.Geyser/Subscribe";

  static final int SLOT = 3;
  static final int TRANSACTION = 4;
  static final int BLOCK = 7;
  static final int ENTRY = 8;
  private static final int PONG = 9;
  private static final int TIME = 11;

  /// Of those whose entries were lost nothing is told.
  private static final int MOST_BLOCKS = 128;

  private final Map<GrpcCall, Wish> wishes = new ConcurrentHashMap<>();
  private final AtomicLong newest = new AtomicLong();
  private final Optional<Replay> replay;
  private final KnownTables tables;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final SlotEntries slots = new SlotEntries();

  private final BlockMetas metas = new BlockMetas();

  // Of the thread that tells of entries.
  private final GrpcBundles answers = new GrpcBundles();
  private final ProtoWriter content = new ProtoWriter();
  private final ProtoWriter update = new ProtoWriter();

  /// Blocks that are whole, until their last entry was told.
  private final Map<BlockName, BlockSummary> blocks = new ConcurrentHashMap<>();

  /// Calls that read finalized blocks from the ledger, each with a token of its current request.
  private final Map<GrpcCall, Object> patient = new ConcurrentHashMap<>();

  private final boolean knowsFinality;

  private record BlockName(long slot, Optional<Hash> id) {}

  /// @param since the first slot of which to tell; a replay has those before
  private record Wish(GeyserRequest request, long since) {}

  /// @param ledger out of which slots come that went by, if there is one
  /// @param knowsFinality whether blocks are told to be final
  GeyserFeed(Optional<StoreContent> ledger, KnownTables tables, boolean knowsFinality) {
    this.tables = tables;
    this.knowsFinality = knowsFinality;
    replay = ledger.map(content -> new Replay(content, newest::get, tables));
    ledger
        .filter(content -> !content.slots().isEmpty())
        .ifPresent(content -> newest.set(content.slots().lastKey()));
  }

  /// For one client, whatever the slot.
  static GeyserFeed of(GrpcCall call, GeyserRequest request, KnownTables tables) {
    var feed = new GeyserFeed(Optional.empty(), tables, false);
    feed.wishes.put(call, new Wish(request, 0));
    return feed;
  }

  @Override
  public Requests open(GrpcCall call) {
    return Requests.of(
        message -> take(call, message),
        () -> {
          wishes.remove(call);
          patient.remove(call);
        });
  }

  private void take(GrpcCall call, byte[] message) {
    try {
      GeyserRequest request = GeyserRequest.read(message);
      if (request.unknowable().isPresent()) {
        String what = request.unknowable().get();
        call.end(GrpcStatus.UNIMPLEMENTED, "no validator runs here, so there are no " + what);
      } else if (request.ping().isPresent()) {
        var pong = new ProtoWriter().number(1, request.ping().get());
        call.send(GrpcCall.message(update(new ProtoWriter(), List.of(), PONG, pong)));
      } else if (request.commitment() != DeshredFeed.PROCESSED) {
        giveFinal(call, request);
      } else if (request.fromSlot().isEmpty()) {
        patient.remove(call);
        wishes.put(call, new Wish(request, 0));
      } else if (replay.isEmpty()) {
        call.end(GrpcStatus.UNIMPLEMENTED, "from_slot takes a node that runs with --ledger");
      } else {
        // The next slot may begin before the wish is heard.
        long since = Math.max(newest.get() + 2, request.fromSlot().getAsLong());
        patient.remove(call);
        wishes.put(call, new Wish(request, since));
        replay.get().start(call, request, request.fromSlot().getAsLong(), since - 1);
      }
    } catch (IllegalArgumentException e) {
      call.end(GrpcStatus.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }

  private void giveFinal(GrpcCall call, GeyserRequest request) {
    if (replay.isEmpty() || !knowsFinality) {
      call.end(
          GrpcStatus.UNIMPLEMENTED,
          "commitments but PROCESSED take a node that runs with --ledger and --rpc");
    } else if (request.fromSlot().isPresent()) {
      call.end(GrpcStatus.INVALID_ARGUMENT, "from_slot goes with the commitment PROCESSED alone");
    } else {
      var finals = new Object();
      wishes.remove(call);
      patient.put(call, finals); // in place of an earlier wish
      replay.get().follow(call, request, () -> finals.equals(patient.get(call)));
    }
  }

  private static ProtoWriter update(
      ProtoWriter to, Collection<String> filters, int kind, ProtoWriter content) {
    return GeyserMessages.update(to, filters, kind, content, TIME);
  }

  private void tell(
      long slot,
      Function<GeyserRequest, ? extends Collection<String>> who,
      int kind,
      Supplier<ProtoWriter> content) {
    Optional<ProtoWriter> made = Optional.empty();
    for (Map.Entry<GrpcCall, Wish> each : wishes.entrySet()) {
      Wish wish = each.getValue();
      Collection<String> filters =
          slot >= wish.since() ? who.apply(wish.request()) : List.<String>of();
      if (!filters.isEmpty()) {
        made = made.or(() -> Optional.of(content.get()));
        answers.add(each.getKey(), update(update, filters, kind, made.get()));
      }
    }
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    newest.accumulateAndGet(slot, Math::max);
    slots.add(slot, firstIndex, bytes, length);
    if (!wishes.isEmpty()) {
      tellTransactions(slot, bytes, length);
    }
  }

  private void tellTransactions(long slot, byte[] bytes, int length) {
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        tell(slot, reader.transaction());
      }
    }
    answers.flush();
  }

  private void tell(long slot, TransactionView transaction) {
    var accounts = new TransactionAccounts(transaction, tables.loaded(transaction));
    boolean isVote = transaction.isSimpleVote();
    Optional<Signature> signature =
        transaction.signatureCount() > 0
            ? Optional.of(Signature.of(transaction.bytes(), transaction.signatureOffset(0)))
            : Optional.empty();
    tell(
        slot,
        request -> request.matching(isVote, accounts, signature),
        TRANSACTION,
        () -> {
          int info = content.clear().begin(1);
          GeyserMessages.transaction(content, transaction);
          return content.end(info).number(2, slot);
        });
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    Collection<byte[]> standing = slots.voided(slot, beforeIndex);
    tellDead(slot, DeshredFeed.ANOTHER_PARENT.formatted(beforeIndex));
    // Nothing in this protocol says of which shreds a transaction came.
    standing.forEach(batch -> tellTransactions(slot, batch, batch.length));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    slots.finish(slot, entry -> tell(slot, GeyserRequest::entries, ENTRY, () -> entry));
    BlockSummary block = blocks.remove(new BlockName(slot, blockId));
    OptionalLong parent = block == null ? OptionalLong.empty() : block.parentSlot();
    if (block != null) {
      tell(slot, GeyserRequest::blocks, BLOCK, () -> metas.of(block));
    }
    tellSlot(slot, parent, DeshredFeed.COMPLETED, Optional.empty());
    if (block != null && block.content().poh() != PohResult.INVALID) {
      tellSlot(slot, parent, DeshredFeed.PROCESSED, Optional.empty());
    }
  }

  /// Alpenglow has one step for both, and so tell validators.
  @Override
  public void finalized(long slot, Hash blockId) {
    tellSlot(slot, OptionalLong.empty(), DeshredFeed.CONFIRMED, Optional.empty());
    tellSlot(slot, OptionalLong.empty(), DeshredFeed.FINALIZED, Optional.empty());
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    tellDead(gap.lastSlot(), gap.describe());
  }

  @Override
  public void abandoned(long slot) {
    slots.drop(slot);
    tellDead(slot, DeshredFeed.GIVEN_UP);
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    slots.drop(slot);
    tellDead(slot, DeshredFeed.ANOTHER_BLOCK + blockId);
  }

  private void tellDead(long slot, String trouble) {
    tellSlot(slot, OptionalLong.empty(), DeshredFeed.DEAD, Optional.of(trouble));
  }

  private void tellSlot(long slot, OptionalLong parent, int status, Optional<String> trouble) {
    content.clear().number(1, slot);
    parent.ifPresent(before -> content.number(2, before));
    content.number(3, status);
    trouble.ifPresent(text -> content.text(4, text));
    tell(slot, request -> request.slots(status), SLOT, () -> content);
    answers.flush();
  }

  /// On the thread that puts blocks together, before the entries end: what comes with that.
  @Override
  public void finished(BlockSummary block) {
    if (blocks.size() > MOST_BLOCKS) {
      blocks.keySet().removeIf(old -> old.slot() < block.slot() - MOST_BLOCKS);
    }
    blocks.put(new BlockName(block.slot(), block.blockId()), block);
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {}

  /// The newest slot that has begun.
  long newest() {
    return newest.get();
  }

  /// The first slot that one may ask for; empty without a ledger.
  Optional<Long> first() {
    return replay.map(Replay::first);
  }

  int subscribers() {
    return wishes.size() + patient.size();
  }
}
