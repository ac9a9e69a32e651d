package org.vexor.bench.tpu;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Transfers that are signed in advance and sent repeatedly, as in the Agave peer, so that signing
/// is not measured. Not thread-safe.
final class SignedPool {
  /// The same number as in the Agave peer.
  private static final int TRANSFERS = 20_000;

  private final List<byte[]> transfers = new ArrayList<>();
  private final ByteBuffer uniqueSignature = ByteBuffer.allocate(Signature.LENGTH);
  private int next;
  private long sequence;

  private record Payer(Ed25519Signer signer) implements TransactionSigner {
    @Override
    public Pubkey pubkey() {
      return signer.publicKey();
    }

    @Override
    public Signature sign(byte[] message) {
      return signer.sign(message);
    }
  }

  SignedPool() {
    var payer = new Payer(new Ed25519Signer(Keypair.generate()));
    Pubkey recipient = Keypair.generate().publicKey();
    for (int i = 1; i <= TRANSFERS; i++) {
      var message =
          new MessageBuilder(payer.pubkey())
              .add(SystemProgram.transfer(payer.pubkey(), recipient, i))
              .buildLegacy(Hash.ZERO);
      transfers.add(Transaction.sign(message, List.of(payer)).toByteArray());
    }
  }

  byte[] next() {
    next = next + 1 == TRANSFERS ? 0 : next + 1;
    return transfers.get(next);
  }

  /// Returns a unique fake signature, because the sender refuses duplicates.
  Signature uniqueSignature() {
    uniqueSignature.putLong(0, ++sequence * 0x9e3779b97f4a7c15L);
    return Signature.of(uniqueSignature.array());
  }
}
