package org.vexor.runtime.filter;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.TransactionView;

/// Selects transactions, as a filter of the Yellowstone gRPC protocol does. A transaction matches
/// if it meets every condition that is set. Immutable.
///
/// Conditions on signers and instructions never need an address lookup table. Those on accounts
/// include the accounts that a transaction loads from such tables.
@API(status = API.Status.STABLE)
public final class TransactionFilter {
  private static final int MAX_INSTRUCTIONS = 32;

  private final Optional<Boolean> vote;
  private final KeySet exclude;
  final KeySet include;
  final KeySet required;
  final Optional<Signature> signature;
  final StaticConditions conditions;

  private TransactionFilter(Builder builder) {
    vote = builder.vote;
    include = builder.include;
    exclude = builder.exclude;
    required = builder.required;
    signature = builder.signature;
    conditions =
        new StaticConditions(
            builder.signers, builder.excludedSigners, List.copyOf(builder.instructions));
  }

  /// Returns a builder without conditions, whose filter matches every transaction.
  public static Builder builder() {
    return new Builder();
  }

  /// Builds a filter. Setting a condition again replaces it. Not thread-safe.
  public static final class Builder {
    private final List<InstructionFilter> instructions = new ArrayList<>();
    private Optional<Boolean> vote = Optional.empty();
    private Optional<Signature> signature = Optional.empty();
    private KeySet include = KeySet.EMPTY;
    private KeySet exclude = KeySet.EMPTY;
    private KeySet required = KeySet.EMPTY;
    private KeySet signers = KeySet.EMPTY;
    private KeySet excludedSigners = KeySet.EMPTY;

    private Builder() {}

    /// At least one of these accounts must sign the transaction.
    ///
    /// @throws IllegalArgumentException if there is none
    public Builder signerInclude(Collection<Pubkey> accounts) {
      signers = atLeastOne("signerInclude", accounts);
      return this;
    }

    /// None of these accounts may sign the transaction.
    public Builder signerExclude(Collection<Pubkey> accounts) {
      excludedSigners = new KeySet(accounts);
      return this;
    }

    /// Adds an instruction. At least one of those added must match one of the transaction's.
    ///
    /// @throws IllegalArgumentException if 32 have been added
    public Builder instruction(InstructionFilter filter) {
      if (instructions.size() == MAX_INSTRUCTIONS) {
        throw new IllegalArgumentException(
            "too many instructions: the limit is " + MAX_INSTRUCTIONS);
      }
      instructions.add(filter);
      return this;
    }

    /// The transaction must use at least one of these accounts.
    ///
    /// @throws IllegalArgumentException if there is none
    public Builder accountInclude(Collection<Pubkey> accounts) {
      include = atLeastOne("accountInclude", accounts);
      return this;
    }

    /// The transaction may use none of these accounts.
    public Builder accountExclude(Collection<Pubkey> accounts) {
      exclude = new KeySet(accounts);
      return this;
    }

    /// The transaction must use all of these accounts.
    public Builder accountRequired(Collection<Pubkey> accounts) {
      required = new KeySet(accounts);
      return this;
    }

    /// Selects only votes if true, and only other transactions if false.
    public Builder vote(boolean isVote) {
      vote = Optional.of(isVote);
      return this;
    }

    /// Selects the transaction with this first signature.
    public Builder signature(Signature first) {
      signature = Optional.of(first);
      return this;
    }

    public TransactionFilter build() {
      return new TransactionFilter(this);
    }

    /// An empty set stands for no condition, which would match every stranger.
    private static KeySet atLeastOne(String condition, Collection<Pubkey> accounts) {
      if (accounts.isEmpty()) {
        throw new IllegalArgumentException(condition + " needs at least one account");
      }
      return new KeySet(accounts);
    }
  }

  /// The number of accounts that this filter lists. A comparison of instruction data counts as one.
  ///
  /// @hidden
  public int accounts() {
    return include.size() + exclude.size() + required.size() + conditions.size();
  }

  /// Whether a match depends on the transaction's accounts, and so on its address lookup tables.
  ///
  /// @hidden
  public boolean dependsOnAccounts() {
    return selectsAccounts() || hasExclusions();
  }

  /// Whether a [FilterIndex] can index this filter. Other filters have to be tested against every
  /// transaction.
  ///
  /// @hidden
  public boolean isIndexable() {
    return selectsAccounts()
        || signature.isPresent()
        || conditions.signers().size() > 0
        || !conditions.instructions().isEmpty();
  }

  boolean selectsAccounts() {
    return include.size() > 0 || required.size() > 0;
  }

  /// Whether this filter excludes any account. If so, a match is not certain until the accounts
  /// that the transaction loads from address lookup tables are known.
  ///
  /// @hidden
  public boolean hasExclusions() {
    return exclude.size() > 0;
  }

  /// Whether a transaction can match only because of an account that it loads from a lookup table.
  /// A vote has no lookup tables, and the index finds a signature or a signer without them.
  ///
  /// @hidden
  public boolean mayMatchLoadedAccount() {
    return selectsAccounts()
        && signature.isEmpty()
        && conditions.signers().size() == 0
        && !vote.orElse(false);
  }

  /// Groups the values whose filters [#mayMatchLoadedAccount] by their excluded accounts and
  /// [StaticConditions], largest group first. For a transaction with lookup tables, [#mayMatch] is
  /// the same within a group.
  ///
  /// @hidden
  public static <T> List<List<T>> groupByExclusions(
      List<T> values, Function<T, TransactionFilter> filterOf) {
    record Key(KeySet exclude, StaticConditions conditions) {}
    Map<Key, List<T>> groups = new LinkedHashMap<>();
    for (T value : values) {
      TransactionFilter filter = filterOf.apply(value);
      if (filter.mayMatchLoadedAccount()) {
        groups
            .computeIfAbsent(new Key(filter.exclude, filter.conditions), _ -> new ArrayList<>())
            .add(value);
      }
    }
    return groups.values().stream()
        .sorted(Comparator.comparingInt(group -> -group.size()))
        .toList();
  }

  /// Whether the cursor's current instruction is one that this filter selects. A filter without
  /// instructions selects all.
  ///
  /// @hidden
  public boolean selects(TransactionView transaction, InstructionCursor instruction) {
    return conditions.instructions().isEmpty() || conditions.selects(transaction, instruction);
  }

  /// Whether the transaction matches.
  ///
  /// @param isUndecidable whether some loaded accounts will stay unknown. The transaction then
  ///   matches unless its known accounts rule that out.
  ///
  /// @hidden
  public boolean matches(
      TransactionView transaction, TransactionAccounts accounts, boolean isUndecidable) {
    return (isUndecidable
            || (required.isSubsetOf(accounts)
                && (include.size() == 0 || include.intersects(accounts))))
        && mayMatch(transaction, accounts);
  }

  /// Whether the transaction could match if it has further accounts than the known ones.
  ///
  /// @hidden
  public boolean mayMatch(TransactionView transaction, TransactionAccounts accounts) {
    return (vote.isEmpty() || vote.get() == transaction.isSimpleVote())
        && (signature.isEmpty()
            || (transaction.signatureCount() > 0
                && signature.get().matches(transaction.bytes(), transaction.signatureOffset(0))))
        && conditions.matches(transaction)
        && !exclude.intersects(accounts);
  }
}
