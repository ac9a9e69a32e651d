package org.vexor.solana.transaction;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apiguardian.api.API;
import org.vexor.solana.crypto.Ed25519Verifier;

/// A zero-copy view of a serialized transaction. [#parse] records the offsets of its fields without
/// allocating.
///
/// Offsets index the parsed array. They are valid after [#parse] returned
/// [TransactionRefusal#NONE], until the next parse or until the array is modified. Supports legacy,
/// version 0 and version 1 (SIMD-0385, signatures last) transactions. It takes a `byte[]` rather
/// than a segment because the JDK's digest and signature APIs do. Not thread-safe.
@API(status = API.Status.STABLE)
public final class TransactionView {
  /// The [#version] of a transaction without a version byte.
  public static final int LEGACY = -1;

  /// The maximum size of a legacy or version 0 transaction: the IPv6 minimum MTU minus headers
  /// (1280 - 40 - 8).
  public static final int MAXIMUM_BYTES = 1232;

  /// The maximum size of a version 1 transaction (SIMD-0296).
  public static final int MAXIMUM_BYTES_V1 = 4096;

  static final int V1_PREFIX = 0x81;
  static final int V1_MAX_SIGNATURES = 12;
  static final int V1_KNOWN_CONFIG =
      0b1_1111; // priority fee (2 words), compute units, data size, heap
  private static final int V1_FIXED_BYTES = 1 + 3 + 4 + 32 + 1 + 1;
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private byte[] bytes = new byte[0];
  private int start;
  private int end;
  private int version;
  private int signatureCount;
  private int signaturesOffset;
  private int messageOffset;
  private int messageEnd;
  private int headerOffset;
  private int accountCount;
  private int accountsOffset;
  private int blockhashOffset;
  private int instructionCount;
  private int instructionsOffset;
  private int lookupCount;
  private int lookupsOffset;
  private int configMask;
  private int configOffset;
  private int payloadOffset;

  /// Parses the transaction that starts at `offset`, ignoring any bytes between its end and
  /// `limit`.
  ///
  /// @return [TransactionRefusal#NONE], or the reason why the input is malformed
  /// @throws IndexOutOfBoundsException if `offset..limit` is outside the array
  public TransactionRefusal parse(byte[] source, int offset, int limit) {
    Objects.checkFromToIndex(offset, limit, source.length);
    bytes = source;
    start = offset;
    if (offset == limit) {
      return TransactionRefusal.TRUNCATED;
    }
    int first = source[offset] & 0xff;
    if (first == V1_PREFIX) { // unambiguous: as a ShortVec, it would mean 129 or more signatures
      return parseV1(source, offset, limit);
    }
    int signatures = ShortVecs.read(source, offset, limit);
    if (signatures < 0) {
      return ShortVecs.refusal(signatures);
    }
    int at = offset + ShortVecs.size(signatures);
    signatureCount = signatures;
    signaturesOffset = at;
    at += 64 * signatures;
    messageOffset = at;
    if (at >= limit) {
      return TransactionRefusal.TRUNCATED;
    }
    version = LEGACY;
    if (source[at] < 0) {
      version = source[at] & 0x7f;
      if (version != 0) {
        return TransactionRefusal.UNKNOWN_VERSION;
      }
      at++;
    }
    return parseMessage(source, at, limit);
  }

  /// Like [#parse], but the transaction must fill `offset..limit`.
  public TransactionRefusal parseExact(byte[] source, int offset, int limit) {
    TransactionRefusal refusal = parse(source, offset, limit);
    return refusal == TransactionRefusal.NONE && end != limit
        ? TransactionRefusal.TRAILING_BYTES
        : refusal;
  }

  private TransactionRefusal parseMessage(byte[] source, int offset, int limit) {
    headerOffset = offset;
    int at = offset + 3;
    int accounts = ShortVecs.read(source, at, limit);
    if (accounts < 0) {
      return ShortVecs.refusal(accounts);
    }
    at += ShortVecs.size(accounts);
    accountCount = accounts;
    accountsOffset = at;
    at += 32 * accounts;
    blockhashOffset = at;
    at += 32;
    int instructions = ShortVecs.read(source, at, limit);
    if (instructions < 0) {
      return ShortVecs.refusal(instructions);
    }
    at += ShortVecs.size(instructions);
    instructionCount = instructions;
    instructionsOffset = at;
    for (int i = 0; i < instructions; i++) {
      at++; // program index
      for (int part = 0; part < 2; part++) { // accounts, data
        int length = ShortVecs.read(source, at, limit);
        if (length < 0) {
          return ShortVecs.refusal(length);
        }
        at += ShortVecs.size(length) + length;
      }
    }
    lookupCount = 0;
    lookupsOffset = at;
    if (version == 0) {
      int lookups = ShortVecs.read(source, at, limit);
      if (lookups < 0) {
        return ShortVecs.refusal(lookups);
      }
      at += ShortVecs.size(lookups);
      lookupCount = lookups;
      lookupsOffset = at;
      for (int i = 0; i < lookups; i++) {
        at += 32;
        for (int part = 0; part < 2; part++) { // writable, read-only
          int length = ShortVecs.read(source, at, limit);
          if (length < 0) {
            return ShortVecs.refusal(length);
          }
          at += ShortVecs.size(length) + length;
        }
      }
    }
    messageEnd = at;
    end = at;
    configMask = 0;
    return at > limit ? TransactionRefusal.TRUNCATED : TransactionRefusal.NONE;
  }

  private TransactionRefusal parseV1(byte[] source, int offset, int limit) {
    version = 1;
    messageOffset = offset;
    headerOffset = offset + 1;
    if (limit - offset < V1_FIXED_BYTES) {
      return TransactionRefusal.TRUNCATED;
    }
    configMask = (int) INT.get(source, offset + 4);
    blockhashOffset = offset + 8;
    instructionCount = source[offset + 40] & 0xff;
    accountCount = source[offset + 41] & 0xff;
    accountsOffset = offset + V1_FIXED_BYTES;
    configOffset = accountsOffset + 32 * accountCount;
    instructionsOffset = configOffset + 4 * Integer.bitCount(configMask);
    payloadOffset = instructionsOffset + 4 * instructionCount;
    if (payloadOffset > limit) {
      return TransactionRefusal.TRUNCATED;
    }
    int at = payloadOffset;
    for (int header = instructionsOffset; header < payloadOffset; header += 4) {
      at += (source[header + 1] & 0xff) + ((short) SHORT.get(source, header + 2) & 0xffff);
    }
    messageEnd = at;
    signaturesOffset = at;
    signatureCount = source[headerOffset] & 0xff;
    lookupCount = 0;
    lookupsOffset = at;
    end = at + 64 * signatureCount;
    return end > limit ? TransactionRefusal.TRUNCATED : TransactionRefusal.NONE;
  }

  /// Applies solana-sdk's message sanitization rules, and those of SIMD-0385 for version 1. Does
  /// not verify signatures.
  public TransactionRefusal sanitize() {
    return TransactionSanitizer.check(this);
  }

  /// Returns whether version 1's configuration mask has only known bits, and both or neither of
  /// those of the 64-bit priority fee.
  public boolean hasKnownConfigMask() {
    int fee = configMask() & 0b11;
    return (configMask() & ~V1_KNOWN_CONFIG) == 0 && (fee == 0 || fee == 0b11);
  }

  /// Returns whether each signature is valid for the account with the same index. Returns false if
  /// there are no signatures, or if their number differs from the header's or exceeds the number of
  /// accounts.
  public boolean verify(SignatureCheck check) {
    if (signatureCount == 0
        || signatureCount != requiredSignatures()
        || signatureCount > accountCount) {
      return false;
    }
    for (int i = 0; i < signatureCount; i++) {
      int key = accountOffset(i);
      int signature = signatureOffset(i);
      if (!check.verify(bytes, key, signature, messageOffset, messageLength())) {
        return false;
      }
    }
    return true;
  }

  /// Calls [#verify(SignatureCheck)] with a new [Ed25519Verifier]. It allocates.
  public boolean verify() {
    var verifier = new Ed25519Verifier(1);
    return verify(
        (data, key, signature, message, length) ->
            verifier.verify(data, message, length, data, signature, data, key));
  }

  /// Returns the array that all offsets index.
  public byte[] bytes() {
    return bytes;
  }

  /// Returns the offset of the transaction.
  public int offset() {
    return start;
  }

  /// Returns the size of the transaction in bytes.
  public int length() {
    return end - start;
  }

  /// Returns [#LEGACY], 0 or 1.
  public int version() {
    return version;
  }

  /// Returns the number of signatures present.
  public int signatureCount() {
    return signatureCount;
  }

  /// Returns the offset of the 64-byte signature `index`, which belongs to account `index`.
  public int signatureOffset(int index) {
    return signaturesOffset + 64 * Objects.checkIndex(index, signatureCount);
  }

  /// Returns the offset of the message, which is what the signatures cover.
  public int messageOffset() {
    return messageOffset;
  }

  /// Returns the size of the message in bytes.
  public int messageLength() {
    return messageEnd - messageOffset;
  }

  /// Returns the number of signers, which are the first accounts.
  public int requiredSignatures() {
    return bytes[headerOffset] & 0xff;
  }

  /// Returns the number of read-only signers, which are the last signers.
  public int readonlySigned() {
    return bytes[headerOffset + 1] & 0xff;
  }

  /// Returns the number of read-only non-signers, which are the last accounts.
  public int readonlyUnsigned() {
    return bytes[headerOffset + 2] & 0xff;
  }

  /// Returns the number of static account keys, excluding those loaded from lookup tables.
  public int accountCount() {
    return accountCount;
  }

  /// Returns the offset of the 32-byte account key `index`.
  public int accountOffset(int index) {
    return accountsOffset + 32 * Objects.checkIndex(index, accountCount);
  }

  /// Returns the offset of the 32-byte recent blockhash.
  public int blockhashOffset() {
    return blockhashOffset;
  }

  /// Returns the number of instructions. Iterate over them with an [InstructionCursor].
  public int instructionCount() {
    return instructionCount;
  }

  /// Returns the number of address table lookups, which only version 0 has.
  public int lookupCount() {
    return lookupCount;
  }

  /// Returns the configuration mask of a version 1 message, or 0 for other versions.
  public int configMask() {
    return configMask;
  }

  /// Returns a copy of the configuration words, lowest mask bit first. Empty except in version 1.
  List<Integer> configWords() {
    List<Integer> words = new ArrayList<>();
    for (int i = 0; i < Integer.bitCount(configMask); i++) {
      words.add((int) INT.get(bytes, configOffset + 4 * i));
    }
    return words;
  }

  int instructionsOffset() {
    return instructionsOffset;
  }

  int payloadOffset() {
    return payloadOffset;
  }

  int lookupsOffset() {
    return lookupsOffset;
  }

  /// Returns whether this is a simple vote by Agave's definition: a legacy transaction with one or
  /// two signatures and a single instruction, to the vote program.
  public boolean isSimpleVote() {
    if (version != LEGACY || signatureCount == 0 || signatureCount > 2 || instructionCount != 1) {
      return false;
    }
    int program = bytes[instructionsOffset] & 0xff;
    return program < accountCount
        && WellKnownPrograms.VOTE.matches(bytes, accountsOffset + 32 * program);
  }

  @Override
  public String toString() {
    return "TransactionView[version=" + version + " offset=" + start + " length=" + length() + "]";
  }
}
