package org.vexor.tpu.landing;

import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// How long a transaction can land: shared by all that have the same.
sealed interface Lifetime {
  /// Asks a node.
  ///
  /// @param commitment of the block whose view counts
  ClusterRpc.Validity ask(ClusterRpc rpc, String commitment) throws RpcException;

  /// What to say when it is over.
  String overText();

  /// As long as blocks know its blockhash.
  record OfBlockhash(Hash blockhash) implements Lifetime {
    @Override
    public ClusterRpc.Validity ask(ClusterRpc rpc, String commitment) throws RpcException {
      return rpc.blockhashValidity(blockhash, commitment);
    }

    @Override
    public String overText() {
      return "its blockhash expired";
    }
  }

  /// As long as the account holds this nonce.
  record OfNonce(Pubkey account, Hash nonce) implements Lifetime {
    @Override
    public ClusterRpc.Validity ask(ClusterRpc rpc, String commitment) throws RpcException {
      return rpc.nonceValidity(account, nonce, commitment);
    }

    @Override
    public String overText() {
      return "its durable nonce was used by another transaction";
    }
  }

  /// Of a transaction's bytes. What cannot be read has the blockhash that no block knows.
  static Lifetime of(byte[] transaction) {
    var view = new TransactionView();
    if (view.parseExact(transaction, 0, transaction.length) != TransactionRefusal.NONE) {
      return new OfBlockhash(Hash.ZERO);
    }
    Hash blockhash = Hash.of(transaction, view.blockhashOffset());
    var first = new InstructionCursor().wrap(view);
    if (!SystemProgram.advancesNonce(view) || !first.next() || first.accountCount() == 0) {
      return new OfBlockhash(blockhash);
    }
    int account = transaction[first.accountsOffset()] & 0xff;
    return account < view.accountCount()
        ? new OfNonce(Pubkey.of(transaction, view.accountOffset(account)), blockhash)
        : new OfBlockhash(blockhash);
  }
}
