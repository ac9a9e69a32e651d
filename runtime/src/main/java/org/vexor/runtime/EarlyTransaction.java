package org.vexor.runtime;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.tvu.TvuReceiver;

/// A transaction of [EarlyTransactions]. This object, its view and its instructions are valid only
/// until the consumer returns.
@API(status = API.Status.STABLE)
public final class EarlyTransaction {
  /// The shortest slot duration of a public cluster.
  private static final long MIN_SLOT_NS = 200_000_000;

  private final NodeContext node;
  private final TransactionFilter filter;
  private final StreamEvent.Batch batch;
  private final TransactionView view;
  private final TransactionAccounts accounts;

  EarlyTransaction(
      NodeContext node,
      TransactionFilter filter,
      StreamEvent.Batch batch,
      TransactionView view,
      TransactionAccounts accounts) {
    this.node = node;
    this.filter = filter;
    this.batch = batch;
    this.view = view;
    this.accounts = accounts;
  }

  /// A top-level instruction, which is read where its transaction is.
  public final class Instruction {
    private final int programIndex;
    private final int accountsOffset;
    private final int accountCount;
    private final int dataOffset;
    private final int dataLength;

    private Instruction(InstructionCursor cursor) {
      programIndex = cursor.programIndex();
      accountsOffset = cursor.accountsOffset();
      accountCount = cursor.accountCount();
      dataOffset = cursor.dataOffset();
      dataLength = cursor.dataLength();
    }

    /// Whether this instruction invokes `program`.
    public boolean invokes(Pubkey program) {
      return programIndex < view.accountCount()
          && program.matches(view.bytes(), view.accountOffset(programIndex));
    }

    /// A read-only, little-endian view of the data.
    public ByteBuffer data() {
      return ByteBuffer.wrap(view.bytes())
          .slice(dataOffset, dataLength)
          .asReadOnlyBuffer()
          .order(ByteOrder.LITTLE_ENDIAN);
    }

    public int accountCount() {
      return accountCount;
    }

    /// The instruction's account at this position; empty if it has fewer accounts, or if this one
    /// is in a lookup table that is not known.
    public Optional<Pubkey> account(int position) {
      return Objects.checkIndex(position, Integer.MAX_VALUE) < accountCount
          ? knownAccount(Byte.toUnsignedInt(view.bytes()[accountsOffset + position]))
          : Optional.empty();
    }
  }

  /// The transaction's bytes.
  public TransactionView view() {
    return view;
  }

  /// The first signature, which identifies the transaction.
  public Signature signature() {
    return Signature.of(view.bytes(), view.signatureOffset(0));
  }

  public long slot() {
    return batch.slot();
  }

  /// An estimate of the transaction's age: the time since [#receivedNs], or more if repair may have
  /// delivered an old block. It then counts the slots by which the node is ahead, or the time for
  /// which the node has not known the cluster's slot.
  public Duration age() {
    TvuReceiver receiver = node.receiver();
    long nowNs = node.environment().nanoTime();
    // In this order, so that a jump of the slot between the two reads cannot hide an outage.
    long unknownNs = nowNs - receiver.newestSlotSeenNs();
    long behindNs = (receiver.newestSlot() - slot() - 1) * MIN_SLOT_NS;
    return Duration.ofNanos(Math.max(nowNs - receivedNs(), Math.max(unknownNs, behindNs)));
  }

  /// The index of the first shred of the transaction's batch; see [EarlyTransactions.Retraction].
  public int firstShred() {
    return batch.firstShred();
  }

  /// When the shred that completed this transaction arrived, as [System#nanoTime].
  public long receivedNs() {
    return batch.receivedNs();
  }

  /// The instructions that match the filter, in order; all if the filter has no instructions.
  public List<Instruction> matchedInstructions() {
    return instructions(/* isAll= */ false);
  }

  /// All top-level instructions, in order.
  public List<Instruction> instructions() {
    return instructions(/* isAll= */ true);
  }

  private List<Instruction> instructions(boolean isAll) {
    List<Instruction> instructions = new ArrayList<>();
    for (var cursor = new InstructionCursor().wrap(view); cursor.next(); ) {
      if (isAll || filter.selects(view, cursor)) {
        instructions.add(new Instruction(cursor));
      }
    }
    return instructions;
  }

  /// The accounts in message order, beginning with the fee payer. Those from lookup tables are
  /// included only if [#hasAllAccounts].
  public List<Pubkey> accounts() {
    List<Pubkey> known = new ArrayList<>();
    for (int i = 0; i < knownAccountCount(); i++) {
      known.add(knownAccount(i).orElseThrow());
    }
    return known;
  }

  /// Whether the transaction has no lookup table that the node does not know.
  public boolean hasAllAccounts() {
    return accounts.isComplete();
  }

  private int knownAccountCount() {
    return hasAllAccounts() ? accounts.count() : view.accountCount();
  }

  private Optional<Pubkey> knownAccount(int index) {
    return index < knownAccountCount()
        ? Optional.of(Pubkey.of(accounts.packed(), index * Pubkey.LENGTH))
        : Optional.empty();
  }

  /// The node that has received the transaction, for its [NodeContext#sender].
  public NodeContext node() {
    return node;
  }
}
