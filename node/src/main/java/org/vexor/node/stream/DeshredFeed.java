package org.vexor.node.stream;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.node.stream.grpc.GrpcBundles;
import org.vexor.node.stream.grpc.GrpcCall;
import org.vexor.node.stream.grpc.GrpcMethod;
import org.vexor.node.stream.grpc.GrpcStatus;
import org.vexor.node.stream.grpc.ProtoWriter;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// `geyser.Geyser/SubscribeDeshred`: the transactions that pass a client's filters, and what
/// becomes of slots. Fields: yellowstone-grpc, geyser.proto, SubscribeUpdateDeshred.
final class DeshredFeed implements EntryListener, GrpcMethod {
  static final String PATH = "/geyser.Geyser/SubscribeDeshred";

  static final int TRANSACTION = 2;
  private static final int PONG = 4;
  private static final int TIME = 5;
  static final int SLOT = 6;
  static final int PROCESSED = 0;
  static final int CONFIRMED = 1;
  static final int FINALIZED = 2;
  static final int COMPLETED = 4;
  static final int DEAD = 6;

  static final String ANOTHER_PARENT =
      "the leader gave the block another parent: transactions of shreds before %d are void";
  static final String ANOTHER_BLOCK = "validators agreed on another block, which comes next: ";
  static final String GIVEN_UP = "given up: not all of its shreds came, or they are no block";

  private final Map<GrpcCall, DeshredRequest> wishes = new ConcurrentHashMap<>();
  private final EntryBatchReader reader = new EntryBatchReader();
  private final KnownTables tables;

  // Of the thread that tells of entries.
  private final GrpcBundles answers = new GrpcBundles();
  private final ProtoWriter content = new ProtoWriter();
  private final ProtoWriter update = new ProtoWriter();

  DeshredFeed(KnownTables tables) {
    this.tables = tables;
  }

  @Override
  public Requests open(GrpcCall call) {
    return Requests.of(message -> take(call, message), () -> wishes.remove(call));
  }

  private void take(GrpcCall call, byte[] message) {
    try {
      DeshredRequest request = DeshredRequest.read(message);
      if (request.ping().isPresent()) {
        var pong = new ProtoWriter().number(1, request.ping().get());
        call.send(GrpcCall.message(update(new ProtoWriter(), List.of(), PONG, pong)));
      } else {
        wishes.put(call, request);
      }
    } catch (IllegalArgumentException e) {
      call.end(GrpcStatus.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }

  private static ProtoWriter update(
      ProtoWriter to, Collection<String> filters, int kind, ProtoWriter content) {
    return GeyserMessages.update(to, filters, kind, content, TIME);
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    if (wishes.isEmpty()) {
      return;
    }
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        tell(slot, firstIndex, lastIndex, reader.transaction());
      }
    }
    answers.flush();
  }

  private void tell(long slot, int firstIndex, int lastIndex, TransactionView transaction) {
    KnownTables.Loaded loaded = tables.loaded(transaction);
    var accounts = new TransactionAccounts(transaction, loaded);
    boolean isVote = transaction.isSimpleVote();
    content.clear();
    for (Map.Entry<GrpcCall, DeshredRequest> wish : wishes.entrySet()) {
      List<String> filters = wish.getValue().matching(isVote, accounts);
      if (!filters.isEmpty()) {
        if (content.length() == 0) { // once, whoever wants it
          write(slot, firstIndex, lastIndex, transaction, loaded);
        }
        answers.add(wish.getKey(), update(update, filters, TRANSACTION, content));
      }
    }
  }

  private void write(
      long slot,
      int firstIndex,
      int lastIndex,
      TransactionView transaction,
      KnownTables.Loaded loaded) {
    int info = content.begin(1);
    GeyserMessages.transaction(content, transaction);
    if (loaded.isWhole()) { // instructions name these accounts by their places
      loaded.writable().forEach(account -> content.bytes(4, account.bytes(), 0, Pubkey.LENGTH));
      loaded.readonly().forEach(account -> content.bytes(5, account.bytes(), 0, Pubkey.LENGTH));
    }
    content.number(6, firstIndex).number(7, lastIndex + 1L).end(info).number(2, slot);
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    tell(slot, DEAD, ANOTHER_PARENT.formatted(beforeIndex));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    tell(slot, COMPLETED, "");
  }

  @Override
  public void abandoned(long slot) {
    tell(slot, DEAD, GIVEN_UP);
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    tell(slot, FINALIZED, "");
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    tell(slot, DEAD, ANOTHER_BLOCK + blockId);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    tell(gap.lastSlot(), DEAD, gap.describe());
  }

  private void tell(long slot, int status, String trouble) {
    content.clear().number(1, slot).number(3, status);
    if (!trouble.isEmpty()) {
      content.text(4, trouble);
    }
    wishes.forEach(
        (call, wish) -> {
          if (!wish.slots().isEmpty()) {
            answers.add(call, update(update, wish.slots(), SLOT, content));
          }
        });
    answers.flush();
  }

  int subscribers() {
    return wishes.size();
  }
}
