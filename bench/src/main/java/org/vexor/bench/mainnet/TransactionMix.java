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
  static final int INDEX_OFFSET = 56;
  static final int CHECKSUM_OFFSET = 60;
  private static final int TABLES = 20_000;
  private static final int TABLE_TAG = 0x7ab1e000;
  private static final int MIN_TABLE_ADDRESSES = 32;
  private static final List<Integer> COMMON_SIZES = List.of(360, 680, 1040, 1232);

  private TransactionMix() {}

  /// A transaction for a position in a block.
  public static Transaction next(long slot, int index, SplittableRandom random) {
    int percentile = random.nextInt(100);
    int version = percentile < 51 ? 1 : percentile < 73 ? TransactionView.LEGACY : 0;
    int size =
        version == 1
            ? (int) Math.min(4046, 300 + 720 * random.nextExponential())
            : COMMON_SIZES.get(random.nextInt(COMMON_SIZES.size()));
    List<AddressLookup> lookups = percentile < 88 ? List.of() : lookups(random);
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

  /// The account data of a lookup table; empty for any other address.
  static Optional<byte[]> table(Pubkey address) {
    ByteBuffer key = ByteBuffer.wrap(address.bytes());
    var random = new SplittableRandom(key.getInt());
    if (key.getInt() != TABLE_TAG) {
      return Optional.empty();
    }
    byte[] addresses = bytes(Pubkey.LENGTH * random.nextInt(MIN_TABLE_ADDRESSES, 257), random);
    int headerBytes = 56;
    return Optional.of(
        ByteBuffer.allocate(headerBytes + addresses.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(1)
            .putLong(-1)
            .put(headerBytes, addresses)
            .array());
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
