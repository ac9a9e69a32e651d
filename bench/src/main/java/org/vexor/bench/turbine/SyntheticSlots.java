package org.vexor.bench.turbine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;

/// Generates deterministic slots, each with 2,000 signed transfers and 64 ticks.
public final class SyntheticSlots {
  /// The shred version of the generated shreds.
  public static final int SHRED_VERSION = 1234;

  /// The first of the consecutive slots.
  public static final long FIRST_SLOT = 1000;

  private static final int TICKS = 64;
  private static final int TRANSFERS = 2_000;

  private SyntheticSlots() {}

  /// A keypair whose seed repeats the given byte.
  static Keypair keypair(int number) {
    byte[] seed = new byte[Keypair.SEED_LENGTH];
    Arrays.fill(seed, (byte) number);
    return Keypair.fromSeed(seed);
  }

  /// The keypair that signs the shreds.
  public static Keypair leader() {
    return keypair(1);
  }

  /// Generates the shreds of some slots, in the order in which a leader sends them.
  ///
  /// @param batches entry batches per slot; a power of two up to 64
  public static List<byte[]> generate(int slots, int batches) {
    List<byte[]> shreds = new ArrayList<>();
    Shredder shredder = new Shredder(new Ed25519Signer(leader())::sign, SHRED_VERSION);
    EntryChain chain = new EntryChain(Hash.of(new byte[Hash.LENGTH]));
    Payer payer = new Payer(new Ed25519Signer(keypair(2)));
    byte[] parentRoot = new byte[ShredLayout.ROOT_BYTES];
    int ticks = TICKS / batches;
    int transfers = TRANSFERS / batches;
    int lamports = 1;
    for (long slot = FIRST_SLOT; slot < FIRST_SLOT + slots; slot++) {
      shredder.startSlot(slot, slot - 1, parentRoot);
      for (int batch = 0; batch < batches; batch++) {
        byte[] bytes = EntryBatches.serialize(batch(chain, payer, lamports, ticks, transfers));
        lamports += transfers;
        shredder.shred(
            bytes,
            0,
            bytes.length,
            (batch + 1) * ticks,
            batch == batches - 1,
            (array, offset, length) ->
                shreds.add(Arrays.copyOfRange(array, offset, offset + length)));
      }
      parentRoot = shredder.lastRoot();
    }
    return shreds;
  }

  /// Four entries of seven or eight transfers before each tick.
  private static List<Entry> batch(
      EntryChain chain, Payer payer, int firstLamports, int ticks, int transferCount) {
    int perBatch = 4 * ticks;
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < perBatch; i++) {
      List<Transaction> transfers = new ArrayList<>();
      int end = transferCount * (i + 1) / perBatch;
      for (int n = transferCount * i / perBatch; n < end; n++) {
        transfers.add(payer.transfer(firstLamports + n));
      }
      entries.add(chain.record(1, transfers));
      if (i % 4 == 3) {
        entries.add(chain.tick(1));
      }
    }
    return entries;
  }

  /// The fee payer of all transfers, which differ in their amounts.
  private record Payer(Ed25519Signer signer) implements TransactionSigner {
    private static final Pubkey RECEIVER = keypair(3).publicKey();
    private static final Hash BLOCKHASH = Hash.of(new byte[Hash.LENGTH]);

    @Override
    public Pubkey pubkey() {
      return signer.publicKey();
    }

    @Override
    public Signature sign(byte[] message) {
      return signer.sign(message);
    }

    Transaction transfer(long lamports) {
      return Transaction.sign(
          new MessageBuilder(pubkey())
              .add(SystemProgram.transfer(pubkey(), RECEIVER, lamports))
              .buildLegacy(BLOCKHASH),
          List.of(this));
    }
  }
}
