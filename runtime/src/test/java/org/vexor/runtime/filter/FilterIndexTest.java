package org.vexor.runtime.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Compares [FilterIndex] and [TransactionFilter] with a plain scan of the decoded message.
final class FilterIndexTest {
  private static final FilterIndex<TransactionFilter> INDEX = new FilterIndex<>();

  /// A filter, whether it matches, and whether it would if further accounts were loaded.
  private record Sample(TransactionFilter filter, boolean isMatch, boolean mayMatch) {}

  @Property(tries = 1_000)
  void theIndexFindsExactlyTheMatches(@ForAll long seed) {
    var random = new Random(seed);
    Message message = randomMessage(random);
    List<Sample> samples = Stream.generate(() -> randomFilter(random, message)).limit(50).toList();
    List<TransactionFilter> filters = samples.stream().map(Sample::filter).toList();
    TransactionView view = view(message);
    Runnable remove = INDEX.add(filters, each -> each, _ -> {});
    Set<TransactionFilter> tested = new HashSet<>(candidates(view));
    remove.run();
    assertEquals(List.of(), candidates(view));
    filters.stream().filter(filter -> !filter.isIndexable()).forEach(tested::add);

    // If a lookup table stays unknown, the first filter of a group decides for all.
    Set<TransactionFilter> possible = new HashSet<>(tested);
    possible.removeIf(each -> each.mayMatchLoadedAccount() || !each.mayMatch(view, accounts(view)));
    TransactionFilter.groupByExclusions(filters, each -> each).stream()
        .filter(group -> group.getFirst().mayMatch(view, accounts(view)))
        .forEach(possible::addAll);
    for (Sample sample : samples) {
      TransactionFilter filter = sample.filter();
      assertEquals(
          sample.isMatch(),
          tested.contains(filter)
              && filter.matches(view, accounts(view), /* isUndecidable= */ false));
      assertEquals(sample.mayMatch(), possible.contains(filter));
    }
  }

  /// A message of any version. A program's index can be beyond the static accounts.
  private static Message randomMessage(Random random) {
    return new Message(
        random.nextInt(TransactionView.LEGACY, 2),
        random.nextInt(1, 4),
        0,
        0,
        randomKeys(random, 5),
        Hash.ZERO,
        Stream.generate(
                () ->
                    new CompiledInstruction(
                        random.nextInt(6),
                        Octets.of(randomBytes(random, random.nextInt(3))),
                        Octets.of(randomBytes(random, random.nextInt(5)))))
            .limit(random.nextInt(5))
            .toList(),
        List.of(),
        TransactionConfig.NONE);
  }

  private static Sample randomFilter(Random random, Message message) {
    List<Pubkey> include = mostlyNoKeys(random);
    List<Pubkey> exclude = mostlyNoKeys(random);
    List<Pubkey> required = mostlyNoKeys(random);
    List<Pubkey> signers = mostlyNoKeys(random);
    List<Pubkey> excludedSigners = mostlyNoKeys(random);
    // For these two, 0 sets a condition that matches, and 1 one that does not.
    int signature = random.nextInt(16);
    int vote = random.nextInt(16);
    List<InstructionFilter> instructions = new ArrayList<>();
    boolean hasInstruction = false;
    for (int i = random.nextInt(-3, 4); i > 0; i--) {
      hasInstruction |= addRandomInstruction(random, message, instructions);
    }
    List<Pubkey> keys = message.accounts();
    List<Pubkey> actualSigners = keys.subList(0, message.requiredSignatures());
    boolean mayMatch =
        signature != 1
            && vote != 1
            && Collections.disjoint(exclude, keys)
            && (signers.isEmpty() || !Collections.disjoint(signers, actualSigners))
            && Collections.disjoint(excludedSigners, actualSigners)
            && (instructions.isEmpty() || hasInstruction);
    var builder =
        TransactionFilter.builder()
            .accountExclude(exclude)
            .accountRequired(required)
            .signerExclude(excludedSigners);
    if (!include.isEmpty()) {
      builder.accountInclude(include);
    }
    if (!signers.isEmpty()) {
      builder.signerInclude(signers);
    }
    if (vote < 2) {
      builder.vote(vote == 1);
    }
    if (signature < 2) {
      builder.signature(Signature.of(Arrays.copyOf(new byte[] {(byte) signature}, 64)));
    }
    instructions.forEach(builder::instruction);
    return new Sample(
        builder.build(),
        mayMatch
            && (include.isEmpty() || !Collections.disjoint(include, keys))
            && keys.containsAll(required),
        mayMatch);
  }

  /// Returns whether the added filter matches an instruction of the message.
  private static boolean addRandomInstruction(
      Random random, Message message, List<InstructionFilter> filters) {
    Pubkey program = key(random.nextInt(8));
    OptionalLong size =
        random.nextInt(4) == 0 ? OptionalLong.of(random.nextInt(5)) : OptionalLong.empty();
    List<CompiledInstruction> matches = new ArrayList<>(message.instructions());
    matches.removeIf(
        each ->
            each.programIndex() >= message.accounts().size()
                || !message.accounts().get(each.programIndex()).equals(program)
                || (size.isPresent() && size.getAsLong() != each.data().length()));
    List<InstructionFilter.Memcmp> comparisons = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      int offset = random.nextInt(4);
      byte[] bytes = randomBytes(random, random.nextInt(1, 3));
      int end = offset + bytes.length;
      comparisons.add(new InstructionFilter.Memcmp(offset, Octets.of(bytes)));
      matches.removeIf(
          each ->
              each.data().length() < end
                  || !Arrays.equals(bytes, Arrays.copyOfRange(each.data().bytes(), offset, end)));
    }
    filters.add(new InstructionFilter(program, comparisons, size));
    return !matches.isEmpty();
  }

  @Test
  void filtersThatShareAProgramAreIndexedByTheirWallet() {
    Pubkey program = key(-1);
    var invoked = InstructionFilter.of(program);
    List<TransactionFilter> filters = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      List<Pubkey> wallet = List.of(key(i));
      filters.add(TransactionFilter.builder().accountRequired(List.of(program, key(i))).build());
      filters.add(TransactionFilter.builder().accountRequired(wallet).instruction(invoked).build());
      filters.add(TransactionFilter.builder().signerInclude(wallet).instruction(invoked).build());
    }
    Runnable remove = INDEX.add(filters, each -> each, cost -> assertTrue(cost < 32));
    var found =
        candidates(
            view(
                new Message(
                    TransactionView.LEGACY,
                    1,
                    0,
                    0,
                    List.of(key(7), program),
                    Hash.ZERO,
                    List.of(),
                    List.of(),
                    TransactionConfig.NONE)));
    remove.run();
    assertEquals(Set.copyOf(filters.subList(21, 24)), Set.copyOf(found));
  }

  @Test
  void refusesAnEmptyListOfWalletsWhichWouldMatchEveryone() {
    var builder = TransactionFilter.builder();
    assertThrows(IllegalArgumentException.class, () -> builder.signerInclude(List.of()));
    assertThrows(IllegalArgumentException.class, () -> builder.accountInclude(List.of()));
  }

  private static Pubkey key(long number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putLong(number).put((byte) 1).array());
  }

  private static List<Pubkey> mostlyNoKeys(Random random) {
    return randomKeys(random, Math.max(0, random.nextInt(-5, 4)));
  }

  private static List<Pubkey> randomKeys(Random random, int count) {
    return random.ints(count, 0, 8).mapToObj(FilterIndexTest::key).toList();
  }

  /// Zeros and ones, so that comparisons often succeed.
  private static byte[] randomBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    IntStream.range(0, length).forEach(i -> bytes[i] = (byte) random.nextInt(2));
    return bytes;
  }

  /// Returns the parsed transaction, with all-zero signatures.
  private static TransactionView view(Message message) {
    byte[] bytes =
        new Transaction(
                Collections.nCopies(message.requiredSignatures(), Signature.of(new byte[64])),
                message)
            .toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parse(bytes, 0, bytes.length));
    return view;
  }

  private static TransactionAccounts accounts(TransactionView view) {
    var accounts = new TransactionAccounts();
    accounts.reset(view);
    return accounts;
  }

  private static List<TransactionFilter> candidates(TransactionView view) {
    List<TransactionFilter> found = new ArrayList<>();
    INDEX.candidates(view, accounts(view), found::add);
    return found;
  }
}
