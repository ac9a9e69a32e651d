package org.vexor.solana.transaction;

import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireWriter;

/// A message and its signatures, immutable. Signature `i` is by account `i`.
@API(status = API.Status.STABLE)
public record Transaction(List<Signature> signatures, Message message) {
  /// Copies the list.
  ///
  /// @throws IllegalArgumentException if the number of signatures does not match the header of a
  ///   version 1 message, which has no separate count on the wire
  public Transaction {
    signatures = List.copyOf(signatures);
    if (message.version() == 1 && signatures.size() != message.requiredSignatures()) {
      throw new IllegalArgumentException(
          "the message requires "
              + message.requiredSignatures()
              + " signatures, got "
              + signatures.size());
    }
  }

  /// Copies a successfully parsed view.
  public static Transaction of(TransactionView view) {
    byte[] bytes = view.bytes();
    List<Signature> signatures = new ArrayList<>(view.signatureCount());
    for (int i = 0; i < view.signatureCount(); i++) {
      signatures.add(Signature.of(bytes, view.signatureOffset(i)));
    }
    List<Pubkey> accounts = new ArrayList<>(view.accountCount());
    for (int i = 0; i < view.accountCount(); i++) {
      accounts.add(Pubkey.of(bytes, view.accountOffset(i)));
    }
    List<CompiledInstruction> instructions = new ArrayList<>(view.instructionCount());
    InstructionCursor instruction = new InstructionCursor().wrap(view);
    while (instruction.next()) {
      instructions.add(
          new CompiledInstruction(
              instruction.programIndex(),
              Octets.of(bytes, instruction.accountsOffset(), instruction.accountCount()),
              Octets.of(bytes, instruction.dataOffset(), instruction.dataLength())));
    }
    List<AddressLookup> lookups = new ArrayList<>(view.lookupCount());
    LookupCursor lookup = new LookupCursor().wrap(view);
    while (lookup.next()) {
      lookups.add(
          new AddressLookup(
              Pubkey.of(bytes, lookup.tableOffset()),
              Octets.of(bytes, lookup.writableOffset(), lookup.writableCount()),
              Octets.of(bytes, lookup.readonlyOffset(), lookup.readonlyCount())));
    }
    return new Transaction(
        signatures,
        new Message(
            view.version(),
            view.requiredSignatures(),
            view.readonlySigned(),
            view.readonlyUnsigned(),
            accounts,
            Hash.of(bytes, view.blockhashOffset()),
            instructions,
            lookups,
            new TransactionConfig(view.configMask(), view.configWords())));
  }

  /// Signs a message.
  ///
  /// @param signers all required signers, in any order
  /// @throws IllegalArgumentException if a required signer is missing
  public static Transaction sign(Message message, List<? extends TransactionSigner> signers) {
    byte[] signed = message.toByteArray();
    List<Signature> signatures = new ArrayList<>();
    for (Pubkey account : message.accounts().subList(0, message.requiredSignatures())) {
      TransactionSigner signer =
          signers.stream()
              .filter(candidate -> candidate.pubkey().equals(account))
              .findFirst()
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "missing signer " + account + ": add its keypair"));
      signatures.add(signer.sign(signed));
    }
    return new Transaction(signatures, message);
  }

  /// Serializes the transaction.
  public byte[] toByteArray() {
    return write(new WireWriter(new byte[lengthBytes()])).toByteArray();
  }

  /// The serialized size in bytes.
  public int lengthBytes() {
    int counted = message.version() == 1 ? 0 : ShortVecs.size(signatures.size());
    return counted + Signature.LENGTH * signatures.size() + message.lengthBytes();
  }

  /// Serializes the transaction to a writer.
  public WireWriter write(WireWriter to) {
    if (message.version() == 1) {
      message.write(to);
      signatures.forEach(signature -> to.bytes(signature.bytes()));
      return to;
    }
    to.shortVec(signatures.size());
    signatures.forEach(signature -> to.bytes(signature.bytes()));
    return message.write(to);
  }

  /// Applies the structural sanitization rules. Does not verify signatures.
  public TransactionRefusal sanitize() {
    byte[] bytes = toByteArray();
    TransactionView view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(bytes, 0, bytes.length);
    return refusal == TransactionRefusal.NONE ? view.sanitize() : refusal;
  }
}
