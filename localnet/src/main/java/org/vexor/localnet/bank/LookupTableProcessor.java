package org.vexor.localnet.bank;

import static org.vexor.solana.transaction.WellKnownPrograms.ADDRESS_LOOKUP_TABLE;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.vexor.base.Digests;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Octets;

/// Executes one instruction of the Address Lookup Table Program
/// (solana-program/address-lookup-table). Its accounts are the table, the authority, and the payer
/// of the rent or the recipient of the refund.
record LookupTableProcessor(CompiledInstruction instruction, TransactionContext context) {
  private static final int CREATE = 0;
  private static final int FREEZE = 1;
  private static final int EXTEND = 2;
  private static final int DEACTIVATE = 3;
  private static final int CLOSE = 4;

  private static final int INVALID_SEEDS = 1;
  private static final int MAX_ADDRESSES = 256;

  // The field's prime and the curve constant d of Ed25519 (RFC 8032, section 5.1).
  private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
  private static final BigInteger D =
      BigInteger.valueOf(-121_665).multiply(BigInteger.valueOf(121_666).modInverse(P)).mod(P);

  void run() throws InstructionFailure {
    var data = new WireReader(instruction.data().bytes());
    int tag = data.u32();
    requireParsed(data);
    switch (tag) {
      case CREATE -> create(data);
      case FREEZE -> freeze();
      case EXTEND -> extend(data);
      case DEACTIVATE -> store(activeTable().deactivate(context.history().slot()));
      case CLOSE -> close();
      default -> throw InstructionFailure.invalidData();
    }
  }

  private void create(WireReader data) throws InstructionFailure {
    long recentSlot = data.u64();
    int bump = data.u8();
    requireParsed(data);
    context.requireSigner(key(2));
    if (!context.history().ancestors().contains(recentSlot)) {
      log(Long.toUnsignedString(recentSlot) + " is not a recent slot");
      throw InstructionFailure.invalidData();
    }
    Pubkey derived = deriveAddress(key(1), recentSlot, bump);
    if (!derived.equals(key(0))) {
      log("the table's address must be " + derived);
      throw InstructionFailure.invalidArgument();
    }
    // Creating a table that exists succeeds without effect.
    if (!context.account(derived).owner().equals(ADDRESS_LOOKUP_TABLE)) {
      store(LookupTable.empty(key(1)));
    }
  }

  private void freeze() throws InstructionFailure {
    LookupTable table = activeTable();
    if (table.addresses().isEmpty()) {
      log("an empty table cannot be frozen");
      throw InstructionFailure.invalidData();
    }
    store(table.freeze());
  }

  private void extend(WireReader data) throws InstructionFailure {
    List<Pubkey> added = new ArrayList<>();
    for (int left = data.vecLength(Pubkey.LENGTH, MAX_ADDRESSES); left > 0; left--) {
      byte[] address = new byte[Pubkey.LENGTH];
      data.bytes(address);
      added.add(Pubkey.of(address));
    }
    requireParsed(data);
    LookupTable table = activeTable();
    int capacity = MAX_ADDRESSES - table.addresses().size();
    if (capacity == 0) {
      log("the table is full");
      throw InstructionFailure.invalidArgument();
    }
    if (added.isEmpty() || added.size() > capacity) {
      log("expected 1 to " + capacity + " new addresses, got " + added.size());
      throw InstructionFailure.invalidData();
    }
    store(table.extend(added, context.history().slot()));
  }

  private void close() throws InstructionFailure {
    LookupTable table = authorizedTable();
    if (key(2).equals(key(0))) {
      log("the table cannot receive its own lamports");
      throw InstructionFailure.invalidArgument();
    }
    if (!table.isDeactivated(context.history())) {
      log("a table can be closed only once 512 blocks have followed its deactivation");
      throw InstructionFailure.invalidArgument();
    }
    Account recipient = context.account(key(2));
    long refund = context.account(key(0)).lamports();
    context.put(key(0), Account.EMPTY);
    context.put(key(2), recipient.withLamports(recipient.lamports() + refund));
  }

  /// Returns the table, if its authority has signed.
  private LookupTable authorizedTable() throws InstructionFailure {
    Account account = context.account(key(0));
    if (!account.owner().equals(ADDRESS_LOOKUP_TABLE)) {
      throw InstructionFailure.named("InvalidAccountOwner", "Invalid account owner");
    }
    context.requireSigner(key(1));
    LookupTable table =
        LookupTable.parse(key(0), account.data())
            .orElseThrow(
                () ->
                    InstructionFailure.named(
                        "InvalidAccountData", "invalid account data for instruction"));
    if (table.authority().isEmpty()) {
      throw InstructionFailure.named("Immutable", "Account is immutable");
    }
    if (!table.authority().get().equals(key(1))) {
      throw InstructionFailure.named("IncorrectAuthority", "Incorrect authority provided");
    }
    return table;
  }

  private LookupTable activeTable() throws InstructionFailure {
    LookupTable table = authorizedTable();
    if (table.deactivationSlot() != LookupTable.NEVER) {
      log("the table has been deactivated");
      throw InstructionFailure.invalidArgument();
    }
    return table;
  }

  /// Writes the table. The payer is needed only if the table's balance does not cover its rent.
  private void store(LookupTable table) throws InstructionFailure {
    Octets data = table.serialize();
    long lamports = context.account(key(0)).lamports();
    context.put(key(0), new Account(lamports, ADDRESS_LOOKUP_TABLE, data));
    long shortfall = Account.minimumLamports(data.length()) - lamports;
    if (shortfall > 0) {
      SystemProgramProcessor.transfer(context, key(2), key(0), shortfall);
    }
  }

  /// Returns a table's program derived address, which must not be a valid public key.
  private static Pubkey deriveAddress(Pubkey authority, long slot, int bump)
      throws InstructionFailure {
    MessageDigest sha256 = Digests.sha256();
    sha256.update(authority.bytes());
    sha256.update(new WireWriter(new byte[9]).u64(slot).u8(bump).toByteArray());
    sha256.update(ADDRESS_LOOKUP_TABLE.bytes());
    byte[] address = sha256.digest("ProgramDerivedAddress".getBytes(StandardCharsets.US_ASCII));
    if (isOnCurve(address)) {
      throw InstructionFailure.custom(INVALID_SEEDS);
    }
    return Pubkey.of(address);
  }

  /// A point with this y exists if (y^2 - 1) / (d y^2 + 1) is a square. The product of the two
  /// terms is a square exactly if their quotient is, which Euler's criterion decides.
  private static boolean isOnCurve(byte[] point) {
    byte[] bigEndian = new byte[point.length];
    for (int i = 0; i < point.length; i++) {
      bigEndian[i] = point[point.length - 1 - i];
    }
    BigInteger ySquared = new BigInteger(1, bigEndian).clearBit(255).pow(2);
    BigInteger product =
        ySquared.subtract(BigInteger.ONE).multiply(D.multiply(ySquared).add(BigInteger.ONE));
    return product.modPow(P.shiftRight(1), P).compareTo(BigInteger.ONE) <= 0;
  }

  private static void requireParsed(WireReader data) throws InstructionFailure {
    if (!data.ok()) {
      throw InstructionFailure.invalidData();
    }
  }

  private Pubkey key(int index) throws InstructionFailure {
    return context.key(instruction, index);
  }

  private void log(String line) {
    context.log("Program log: " + line);
  }
}
