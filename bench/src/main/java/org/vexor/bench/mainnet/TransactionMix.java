package org.vexor.bench.mainnet;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.AddressLookup;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;

/// Transactions with mainnet's versions, sizes and lookup table use.
///
/// The signature is not valid. It carries the slot, the position in the block and a checksum of the
/// instruction data, so that a subscriber can check a transaction without the block.
public final class TransactionMix {
  static final int SLOT_OFFSET = 48;
  public static final int INDEX_OFFSET = 56;
  static final int CHECKSUM_OFFSET = 60;
  private static final int TABLES = 20_000;
  private static final int TABLE_TAG = 0x7ab1e000;
  private static final int NEW_TABLE_TAG = 0x7ab1e001;
  private static final int MIN_TABLE_ADDRESSES = 32;
  private static final List<Integer> COMMON_SIZES = List.of(360, 680, 1040, 1232);

  /// The account that the first transaction of each block loads from a new lookup table.
  static final Pubkey WATCHED = Pubkey.of(bytes(Pubkey.LENGTH, new SplittableRandom(1)));

  private TransactionMix() {}

  /// The first transaction of a block. Its table was created one slot earlier if the slot is even,
  /// and otherwise extended then.
  static Transaction watched(long slot, SplittableRandom random) {
    Pubkey table =
        Pubkey.of(
            ByteBuffer.allocate(Pubkey.LENGTH)
                .putInt(0)
                .putInt(NEW_TABLE_TAG)
                .putLong(slot - slot % 2)
                .array());
    var lookup = new AddressLookup(table, Octets.of((byte) (slot % 2)), Octets.of(new byte[0]));
    return build(slot, 0, 0, COMMON_SIZES.getFirst(), List.of(lookup), random);
  }

  /// A transaction for a position in a block.
  public static Transaction next(long slot, int index, SplittableRandom random) {
    int percentile = random.nextInt(100);
    int version = percentile < 51 ? 1 : percentile < 73 ? TransactionView.LEGACY : 0;
    int size =
        version == 1
            ? (int) Math.min(4046, 300 + 720 * random.nextExponential())
            : COMMON_SIZES.get(random.nextInt(COMMON_SIZES.size()));
    List<AddressLookup> lookups = percentile < 88 ? List.of() : lookups(random);
    return build(slot, index, version, size, lookups, random);
  }

  private static Transaction build(
      long slot,
      int index,
      int version,
      int size,
      List<AddressLookup> lookups,
      SplittableRandom random) {
    int variableBytes = size - 120 - 38 * lookups.size();
    List<Pubkey> accounts =
        Stream.generate(() -> Pubkey.of(bytes(Pubkey.LENGTH, random)))
            .limit(Math.clamp(variableBytes / 48, 2, 64))
            .toList();
    byte[] data = bytes(Math.max(1, variableBytes - Pubkey.LENGTH * accounts.size()), random);
    var instruction =
        new CompiledInstruction(accounts.size() - 1, Octets.of((byte) 0), Octets.of(data));
    byte[] signature = bytes(Signature.LENGTH, random);
    ByteBuffer.wrap(signature)
        .putLong(SLOT_OFFSET, slot)
        .putInt(INDEX_OFFSET, index)
        .putInt(CHECKSUM_OFFSET, checksum(data));
    return new Transaction(
        List.of(Signature.of(signature)),
        new Message(
            version,
            1,
            0,
            1,
            accounts,
            Hash.ZERO,
            List.of(instruction),
            lookups,
            TransactionConfig.NONE));
  }

  static int checksum(byte[] data) {
    var crc = new CRC32C();
    crc.update(data);
    return (int) crc.getValue();
  }

  /// The account data of a lookup table at a slot; empty if there is no such table.
  static Optional<byte[]> table(Pubkey address, long slot) {
    ByteBuffer key = ByteBuffer.wrap(address.bytes());
    var random = new SplittableRandom(key.getInt());
    return switch (key.getInt()) {
      case TABLE_TAG ->
          Optional.of(
              tableData(bytes(Pubkey.LENGTH * random.nextInt(MIN_TABLE_ADDRESSES, 257), random)));
      case NEW_TABLE_TAG -> {
        int count = Math.clamp(slot - key.getLong() + 2, 0, 2);
        var addresses = ByteBuffer.allocate(count * Pubkey.LENGTH);
        while (addresses.hasRemaining()) {
          addresses.put(WATCHED.bytes());
        }
        yield count == 0 ? Optional.empty() : Optional.of(tableData(addresses.array()));
      }
      default -> Optional.empty();
    };
  }

  private static byte[] tableData(byte[] addresses) {
    int headerBytes = 56;
    return ByteBuffer.allocate(headerBytes + addresses.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(1)
        .putLong(-1)
        .put(headerBytes, addresses)
        .array();
  }

  /// 1 to 14 tables with a Zipf distribution.
  private static List<AddressLookup> lookups(SplittableRandom random) {
    return random
        .doubles((long) Math.min(14, 1 + 1.5 * random.nextExponential()))
        .mapToInt(uniform -> (int) StrictMath.pow(TABLES, uniform))
        .distinct()
        .mapToObj(
            table ->
                Pubkey.of(
                    ByteBuffer.allocate(Pubkey.LENGTH).putInt(table).putInt(TABLE_TAG).array()))
        .map(
            table ->
                new AddressLookup(
                    table,
                    Octets.of(new byte[] {0, 1}),
                    Octets.of(new byte[] {2, MIN_TABLE_ADDRESSES - 1})))
        .toList();
  }

  private static byte[] bytes(int length, SplittableRandom random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
