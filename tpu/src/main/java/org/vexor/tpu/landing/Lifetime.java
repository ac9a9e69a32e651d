package org.vexor.tpu.landing;

import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.TransactionView;

/// The recent blockhash or durable nonce that determines how long a transaction can be included in
/// a block.
sealed interface Lifetime {
  /// The number of blocks for which a blockhash is valid (Agave's `MAX_PROCESSING_AGE`).
  int MAX_PROCESSING_AGE = 150;

  /// The result of one or more responses, which may come from RPC nodes at different slots.
  record Validity(boolean isValid, long oldestSlot, long newestSlot) {
    static Validity of(ClusterRpc.Validity response) {
      return new Validity(response.isValid(), response.slot(), response.slot());
    }

    Validity or(Validity other) {
      return new Validity(
          isValid || other.isValid,
          Math.min(oldestSlot, other.oldestSlot),
          Math.max(newestSlot, other.newestSlot));
    }
  }

  /// Asks the RPC node whether the blockhash or nonce is still valid at `confirmed` commitment.
  Validity validity(ClusterRpc rpc) throws RpcException;

  /// The reason reported for a transaction once this lifetime has ended.
  String expiryReason();

  record OfBlockhash(Hash blockhash) implements Lifetime {
    @Override
    public Validity validity(ClusterRpc rpc) throws RpcException {
      return Validity.of(rpc.blockhashValidity(blockhash, "confirmed"));
    }

    @Override
    public String expiryReason() {
      return "its blockhash expired";
    }
  }

  /// A durable nonce. The transaction is valid while `account` holds `nonce`.
  record OfNonce(Pubkey account, Hash nonce) implements Lifetime {
    @Override
    public Validity validity(ClusterRpc rpc) throws RpcException {
      Validity asNonce = Validity.of(rpc.nonceValidity(account, nonce, "confirmed"));
      // Agave first tries the field as a recent blockhash, as in a transaction that cancels a
      // nonce.
      return asNonce.isValid() ? asNonce : asNonce.or(new OfBlockhash(nonce).validity(rpc));
    }

    @Override
    public String expiryReason() {
      return "its durable nonce was used";
    }
  }

  /// Returns the lifetime of a parsed transaction: a durable nonce if its first instruction
  /// advances one, and otherwise its recent blockhash.
  static Lifetime of(TransactionView view) {
    byte[] transaction = view.bytes();
    Hash blockhash = Hash.of(transaction, view.blockhashOffset());
    var firstInstruction = new InstructionCursor().wrap(view);
    if (!SystemProgram.advancesNonce(view)
        || !firstInstruction.next()
        || firstInstruction.accountCount() == 0) {
      return new OfBlockhash(blockhash);
    }
    int accountIndex = transaction[firstInstruction.accountsOffset()] & 0xff;
    return accountIndex < view.accountCount()
        ? new OfNonce(Pubkey.of(transaction, view.accountOffset(accountIndex)), blockhash)
        : new OfBlockhash(blockhash);
  }
}
