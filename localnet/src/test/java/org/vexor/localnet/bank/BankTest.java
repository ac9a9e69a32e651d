package org.vexor.localnet.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.solana.transaction.ComputeBudgetProgram.requestHeapFrame;
import static org.vexor.solana.transaction.ComputeBudgetProgram.setComputeUnitLimit;
import static org.vexor.solana.transaction.ComputeBudgetProgram.setComputeUnitPrice;
import static org.vexor.solana.transaction.ComputeBudgetProgram.setLoadedAccountsDataSizeLimit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.WellKnownPrograms;

final class BankTest {
  private static final long SOL = 1_000_000_000;
  private static final long FEE = Bank.LAMPORTS_PER_SIGNATURE;

  private final TransactionSigner rich = TransactionSigner.of(Keypair.generate());
  private final TransactionSigner poor = TransactionSigner.of(Keypair.generate());
  private final Pubkey other = Keypair.generate().publicKey();
  private final Bank genesis = Bank.genesis(Map.of(rich.pubkey(), Account.wallet(10 * SOL)));

  private static Transaction transaction(Instruction instruction, TransactionSigner... signers) {
    return Transaction.sign(
        new MessageBuilder(signers[0].pubkey()).add(instruction).buildLegacy(Hash.ZERO),
        List.of(signers));
  }

  private static Transaction transfer(TransactionSigner from, Pubkey to, long lamports) {
    return transaction(SystemProgram.transfer(from.pubkey(), to, lamports), from);
  }

  private static long balance(Bank bank, Pubkey key) {
    return bank.account(key).map(Account::lamports).orElse(0L);
  }

  @Test
  void movesLamportsAndTakesTheFee() {
    Bank bank = genesis.next(1);
    assertEquals(Outcome.SUCCESS, bank.execute(transfer(rich, other, 3 * SOL)));
    assertEquals(7 * SOL - FEE, balance(bank, rich.pubkey()));
    assertEquals(3 * SOL, balance(bank, other));
    assertEquals(10 * SOL, balance(genesis, rich.pubkey()), "the block before stays as it was");
  }

  @Test
  void chargesThePriceTimesTheLimit() {
    Instruction lamportPerUnit = setComputeUnitPrice(1_000_000);
    assertEquals(FEE, charged(setComputeUnitLimit(200_000)));
    assertEquals(FEE + 200_000, charged(setComputeUnitLimit(200_000), lamportPerUnit));
    assertEquals(FEE + 2, charged(setComputeUnitLimit(1_000_001), setComputeUnitPrice(1)));
    assertEquals(FEE + 1_400_000, charged(setComputeUnitLimit(-1), lamportPerUnit));
    assertEquals(FEE, charged(setComputeUnitLimit(0), setComputeUnitPrice(-1)));
  }

  @Test
  void theDefaultLimitDependsOnThePrograms() {
    Instruction lamportPerUnit = setComputeUnitPrice(1_000_000);
    assertEquals(
        FEE + 6_000,
        charged(lamportPerUnit, SystemProgram.transfer(rich.pubkey(), rich.pubkey(), 1)));
    // An unknown program fails the transaction, which still pays.
    Instruction unknown = new Instruction(other, List.of(), Octets.EMPTY);
    assertEquals(FEE + 203_000, charged(lamportPerUnit, unknown));
    Instruction[] many = new Instruction[9];
    Arrays.fill(many, unknown);
    many[0] = lamportPerUnit;
    assertEquals(FEE + 1_400_000, charged(many));
  }

  @Test
  void refusesInvalidAndUnaffordableBudgets() {
    String invalidData = "{\"InstructionError\":[1,\"InvalidInstructionData\"]}";
    Instruction truncated =
        new Instruction(WellKnownPrograms.COMPUTE_BUDGET, List.of(), Octets.of(new byte[] {3, 1}));
    Map.of(
            truncated,
            invalidData,
            requestHeapFrame((32 << 10) + 1),
            invalidData,
            setComputeUnitLimit(1),
            "{\"DuplicateInstruction\":1}",
            setLoadedAccountsDataSizeLimit(0),
            "\"InvalidLoadedAccountsDataSizeLimit\"",
            setComputeUnitPrice(-1),
            "\"InsufficientFundsForFee\"")
        .forEach(
            (instruction, error) -> {
              Transaction transaction = paidByRich(setComputeUnitLimit(1_000_000), instruction);
              assertEquals(Outcome.refused(error), genesis.simulate(transaction, _ -> {}));
              assertEquals(0, charged(setComputeUnitLimit(1_000_000), instruction));
            });
  }

  private Transaction paidByRich(Instruction... instructions) {
    var message = new MessageBuilder(rich.pubkey());
    List.of(instructions).forEach(message::add);
    return Transaction.sign(message.buildLegacy(Hash.ZERO), List.of(rich));
  }

  /// Returns the lamports that the payer loses by executing the instructions.
  private long charged(Instruction... instructions) {
    Bank bank = genesis.next(1);
    Outcome _ = bank.execute(paidByRich(instructions));
    return 10 * SOL - balance(bank, rich.pubkey());
  }

  @Test
  void transferErrorsMatchAgave() {
    assertTransferErrorsMatchAgave();
  }

  private void assertTransferErrorsMatchAgave() {
    Bank bank = genesis.next(1);
    assertEquals(Outcome.refused("\"AccountNotFound\""), bank.execute(transfer(poor, other, SOL)));
    Transaction tooMuch = transfer(rich, other, 11 * SOL);
    List<String> log = new ArrayList<>();
    Outcome outcome = bank.simulate(tooMuch, log::add);
    assertEquals(Optional.of("{\"InstructionError\":[0,{\"Custom\":1}]}"), outcome.error());
    assertTrue(outcome.isCharged());
    assertEquals(
        List.of(
            "Program 11111111111111111111111111111111 invoke [1]",
            "Transfer: insufficient lamports 9999995000, need 11000000000",
            "Program 11111111111111111111111111111111 failed: custom program error: 0x1"),
        log);
    assertEquals(10 * SOL, balance(bank, rich.pubkey()), "a trial costs nothing");
    assertEquals(outcome, bank.execute(tooMuch));
    assertEquals(10 * SOL - FEE, balance(bank, rich.pubkey()), "a failure costs the fee");
    assertEquals(outcome.error(), bank.error(tooMuch.signatures().getFirst()));
  }

  @Test
  void rejectsBalanceBelowRentExemption() {
    Outcome outcome = genesis.next(1).execute(transfer(rich, other, 5));
    assertEquals(
        Optional.of("{\"InsufficientFundsForRent\":{\"account_index\":1}}"), outcome.error());
  }

  @Test
  void errorsAndLogsDoNotDependOnTheLocale() {
    Locale previous = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.of("fa", "IR"));
    try {
      assertTransferErrorsMatchAgave();
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, previous);
    }
  }

  @Test
  void createsProgramOwnedAccount() {
    Pubkey owner = Keypair.generate().publicKey();
    byte[] data =
        new WireWriter(new byte[52]).u32(0).u64(SOL).u64(165).bytes(owner.bytes()).toByteArray();
    Instruction create =
        new Instruction(
            WellKnownPrograms.SYSTEM,
            List.of(
                AccountMeta.writableSigner(rich.pubkey()),
                AccountMeta.writableSigner(poor.pubkey())),
            Octets.of(data));
    Bank bank = genesis.next(1);
    assertEquals(Outcome.SUCCESS, bank.execute(transaction(create, rich, poor)));
    Account created = bank.account(poor.pubkey()).orElseThrow();
    assertEquals(new Account(SOL, owner, Octets.of(new byte[165])), created);
    assertFalse(
        bank.execute(transfer(poor, other, 1)).isCharged(), "a program's account pays none");
    assertEquals(
        Optional.of("{\"InstructionError\":[0,{\"Custom\":0}]}"),
        bank.execute(transaction(create, rich, poor)).error());
  }

  @Test
  void rejectsTruncatedInstructionsAndUnknownPrograms() {
    Bank bank = genesis.next(1);
    for (int length = 0; length < 12; length++) {
      byte[] truncated = new byte[length];
      if (length > 0) {
        truncated[0] = 2;
      }
      Instruction damaged =
          new Instruction(
              WellKnownPrograms.SYSTEM,
              List.of(AccountMeta.writableSigner(rich.pubkey()), AccountMeta.writable(other)),
              Octets.of(truncated));
      assertEquals(
          Optional.of("{\"InstructionError\":[0,\"InvalidInstructionData\"]}"),
          bank.execute(transaction(damaged, rich)).error());
    }
    Instruction unknown = new Instruction(other, List.of(), Octets.EMPTY);
    assertEquals(
        Optional.of("\"ProgramAccountNotFound\""),
        bank.execute(transaction(unknown, rich)).error());
  }

  @Test
  void forksDoNotSeeEachOtherAndSettlingChangesNoBalance() {
    Bank base = genesis.next(1);
    Outcome _ = base.execute(transfer(rich, other, SOL));
    Bank left = base.next(2);
    Outcome _ = left.execute(transfer(rich, other, SOL));
    Bank right = base.next(3);
    assertEquals(2 * SOL, balance(left, other));
    assertEquals(SOL, balance(right, other));
    right.settle();
    assertEquals(SOL, balance(right.next(4), other));
    assertEquals(8 * SOL + SOL - FEE, balance(right, rich.pubkey()));
  }
}
