package org.vexor.localnet.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.solana.transaction.WellKnownPrograms.ADDRESS_LOOKUP_TABLE;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

final class LookupTableTest {
  private static final long SOL = 1_000_000_000;

  // The output of solders 0.29.0 for the authority with an all-zero seed, and slot 0. The bump
  // seeds 0xff and 0xfe give points on the curve, and 0xfb gives another address.
  private static final Pubkey TABLE =
      Pubkey.fromBase58("53shgKkQPh5X8B1PVGin29bYGh3f9modJYxrFoBULnhN");
  private static final String CREATE = "000000000000000000000000fd";

  private static final String FREEZE = "01000000";
  private static final String DEACTIVATE = "03000000";
  private static final String CLOSE = "04000000";

  private final TransactionSigner authority = TransactionSigner.of(Keypair.fromSeed(new byte[32]));
  private final TransactionSigner stranger = TransactionSigner.of(Keypair.generate());
  private final Pubkey first = Keypair.generate().publicKey();
  private final Pubkey second = Keypair.generate().publicKey();
  private Bank bank =
      Bank.genesis(
              Map.of(
                  authority.pubkey(), Account.wallet(10 * SOL),
                  stranger.pubkey(), Account.wallet(SOL)))
          .next(1);

  @Test
  void storesTheTableInTheClusterFormat() {
    succeeds(CREATE);
    succeeds(extend(List.of(first)));
    bank = bank.next(7);
    succeeds(extend(List.of(second)));
    succeeds(CREATE); // has no effect on an existing table
    String data =
        "01000000ffffffffffffffff07000000000000000101%s0000%s%s"
            .formatted(hex(authority.pubkey()), hex(first), hex(second));
    assertEquals(
        Optional.of(new Account(1_726_080, ADDRESS_LOOKUP_TABLE, octets(data))),
        bank.account(TABLE));
    assertEquals(10 * SOL - 1_726_080 - 4 * 5_000, balance(authority.pubkey()));
  }

  @Test
  void createsOnlyAtAnAddressDerivedFromARecentSlot() {
    fails("{\"Custom\":1}", "000000000000000000000000ff");
    fails("{\"Custom\":1}", "000000000000000000000000fe");
    fails("\"InvalidArgument\"", "000000000000000000000000fb");
    fails("\"InvalidInstructionData\"", "000000000100000000000000fd"); // the current slot
    fails("\"InvalidInstructionData\"", "000000000000000000000000");
  }

  @Test
  void addressesAreUsableFromTheNextSlot() {
    assertEquals(Outcome.refused("\"AddressLookupTableNotFound\""), pay(TABLE, first));
    assertEquals(
        Outcome.refused("\"InvalidAddressLookupTableOwner\""), pay(stranger.pubkey(), first));
    assertEquals(10 * SOL, balance(authority.pubkey()), "a failed lookup costs no fee");
    succeeds(CREATE);
    succeeds(extend(List.of(first)));
    Outcome invalidIndex = Outcome.refused("\"InvalidAddressLookupTableIndex\"");
    assertEquals(invalidIndex, pay(TABLE, first));
    bank = bank.next(2);
    succeeds(extend(List.of(second)));
    succeeds(extend(List.of(second)));
    assertEquals(Outcome.SUCCESS, pay(TABLE, first));
    assertEquals(invalidIndex, pay(TABLE, second));
    bank = bank.next(3);
    assertEquals(Outcome.SUCCESS, pay(TABLE, second));
    assertEquals(List.of(SOL, SOL), List.of(balance(first), balance(second)));
  }

  @Test
  void aLoadedAddressMustBeDistinctAndWritableToChange() {
    succeeds(CREATE);
    succeeds(extend(List.of(first, authority.pubkey())));
    bank = bank.next(2);
    assertEquals(Outcome.refused("\"AccountLoadedTwice\""), pay(TABLE, second));
    Instruction transfer = SystemProgram.transfer(authority.pubkey(), first, SOL);
    List<AccountMeta> readonly =
        List.of(transfer.accounts().getFirst(), AccountMeta.readonly(first));
    assertEquals(
        failure("\"ReadonlyLamportChange\""),
        executeV0(TABLE, new Instruction(transfer.program(), readonly, transfer.data())));
  }

  @Test
  void onlyTheAuthorityChangesATableUntilItIsFrozen() {
    fails("\"InvalidAccountOwner\"", FREEZE);
    succeeds(CREATE);
    fails("\"InvalidInstructionData\"", FREEZE);
    succeeds(extend(List.of(first)));
    assertEquals(failure("\"IncorrectAuthority\""), execute(stranger, stranger.pubkey(), FREEZE));
    assertEquals(
        failure("\"MissingRequiredSignature\""), execute(stranger, authority.pubkey(), FREEZE));
    succeeds(FREEZE);
    List.of(extend(List.of(second)), FREEZE, DEACTIVATE, CLOSE)
        .forEach(data -> fails("\"Immutable\"", data));
    bank = bank.next(2);
    assertEquals(Outcome.SUCCESS, pay(TABLE, first));
  }

  @Test
  void holdsAtMost256Addresses() {
    succeeds(CREATE);
    fails("\"InvalidInstructionData\"", extend(List.of()));
    for (int i = 0; i < 10; i++) {
      succeeds(extend(Collections.nCopies(25, first)));
    }
    fails("\"InvalidInstructionData\"", extend(Collections.nCopies(7, first)));
    succeeds(extend(Collections.nCopies(6, first)));
    fails("\"InvalidArgument\"", extend(List.of(first)));
  }

  @Test
  void closesOnly512BlocksAfterDeactivation() {
    succeeds(CREATE);
    succeeds(extend(List.of(first)));
    fails("\"InvalidArgument\"", CLOSE);
    succeeds(DEACTIVATE);
    List.of(extend(List.of(second)), FREEZE, DEACTIVATE, CLOSE)
        .forEach(data -> fails("\"InvalidArgument\"", data));
    for (int block = 1; block <= 512; block++) {
      bank = bank.next(2L * block); // skipped slots do not count
    }
    assertEquals(Outcome.SUCCESS, pay(TABLE, first));
    fails("\"InvalidArgument\"", CLOSE);
    bank = bank.next(1_025);
    assertEquals(Outcome.refused("\"AddressLookupTableNotFound\""), pay(TABLE, first));
    long total = balance(authority.pubkey()) + balance(TABLE);
    succeeds(CLOSE);
    assertEquals(Optional.empty(), bank.account(TABLE));
    assertEquals(total - 5_000, balance(authority.pubkey()));
    fails("\"InvalidInstructionData\"", CREATE);
  }

  private static String extend(List<Pubkey> addresses) {
    var data = new WireWriter(new byte[1_000]).u32(2).u64(addresses.size());
    addresses.forEach(address -> data.bytes(address.bytes()));
    return HexFormat.of().formatHex(data.toByteArray());
  }

  private void succeeds(String data) {
    assertEquals(Outcome.SUCCESS, execute(authority, authority.pubkey(), data));
  }

  private void fails(String error, String data) {
    assertEquals(failure(error), execute(authority, authority.pubkey(), data), data);
  }

  private static Outcome failure(String error) {
    return Outcome.failed("{\"InstructionError\":[0," + error + "]}");
  }

  private Outcome execute(TransactionSigner payer, Pubkey claimedAuthority, String data) {
    List<AccountMeta> accounts =
        List.of(
            AccountMeta.writable(TABLE),
            AccountMeta.readonly(claimedAuthority),
            AccountMeta.writableSigner(payer.pubkey()));
    var message =
        new MessageBuilder(payer.pubkey())
            .add(new Instruction(ADDRESS_LOOKUP_TABLE, accounts, octets(data)));
    return bank.execute(Transaction.sign(message.buildLegacy(Hash.ZERO), List.of(payer)));
  }

  private Outcome pay(Pubkey table, Pubkey recipient) {
    return executeV0(table, SystemProgram.transfer(authority.pubkey(), recipient, SOL));
  }

  /// Executes an instruction that loads `first` from index 0 of a table, or `second` from index 1.
  private Outcome executeV0(Pubkey table, Instruction instruction) {
    var message =
        new MessageBuilder(authority.pubkey())
            .add(instruction)
            .addLookupTable(new AddressTable(table, List.of(first, second)));
    return bank.execute(Transaction.sign(message.buildV0(Hash.ZERO), List.of(authority)));
  }

  private long balance(Pubkey key) {
    return bank.account(key).map(Account::lamports).orElse(0L);
  }

  private static String hex(Pubkey key) {
    return HexFormat.of().formatHex(key.bytes());
  }

  private static Octets octets(String hex) {
    return Octets.of(HexFormat.of().parseHex(hex));
  }
}
