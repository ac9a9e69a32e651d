package org.vexor.serve.stream.filter;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.serve.stream.table.TransactionAccounts;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;

/// A transaction filter of the Yellowstone gRPC protocol. A transaction matches if it meets every
/// condition that is given. Immutable.
public final class TransactionFilter {
  private final Optional<Boolean> vote;
  private final KeySet exclude;
  final KeySet include;
  final KeySet required;
  final Optional<Signature> signature;
  final StaticConditions conditions;

  /// Creates a filter.
  ///
  /// @param vote true for votes only, false for non-votes only, and empty for both
  /// @param include accounts of which the transaction must use at least one, unless the list is
  ///   empty
  /// @param exclude accounts that the transaction must not use
  /// @param required accounts that the transaction must all use
  /// @param signature the transaction's first signature; empty to match any
  /// @throws IllegalArgumentException if an account or the signature is not valid base58
  public TransactionFilter(
      Optional<Boolean> vote,
      List<String> include,
      List<String> exclude,
      List<String> required,
      Optional<String> signature,
      StaticConditions conditions) {
    this.conditions = conditions;
    this.vote = vote;
    this.include = new KeySet(include);
    this.exclude = new KeySet(exclude);
    this.required = new KeySet(required);
    this.signature = signature.map(Signature::fromBase58);
  }

  /// The number of accounts that this filter lists. A comparison of instruction data counts as one.
  public int accounts() {
    return include.size() + exclude.size() + required.size() + conditions.size();
  }

  /// Whether a match depends on the transaction's accounts, and so on its address lookup tables.
  public boolean dependsOnAccounts() {
    return selectsAccounts() || hasExclusions();
  }

  /// Whether a [FilterIndex] can index this filter. Other filters have to be tested against every
  /// transaction.
  public boolean isIndexable() {
    return selectsAccounts()
        || signature.isPresent()
        || conditions.signers.size() > 0
        || !conditions.instructions.isEmpty();
  }

  boolean selectsAccounts() {
    return include.size() > 0 || required.size() > 0;
  }

  /// Whether this filter excludes any account. If so, a match is not certain until the accounts
  /// that the transaction loads from address lookup tables are known.
  public boolean hasExclusions() {
    return exclude.size() > 0;
  }

  /// Whether a transaction can match only because of an account that it loads from a lookup table.
  /// A vote has no lookup tables, and the index finds a signature or a signer without them.
  public boolean mayMatchLoadedAccount() {
    return selectsAccounts()
        && signature.isEmpty()
        && conditions.signers.size() == 0
        && !vote.orElse(false);
  }

  /// Groups the values whose filters [#mayMatchLoadedAccount] by their excluded accounts and
  /// [StaticConditions], largest group first. For a transaction with lookup tables, [#mayMatch] is
  /// the same within a group.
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

  public boolean matches(TransactionView transaction, TransactionAccounts accounts) {
    return required.isSubsetOf(accounts)
        && (include.size() == 0 || include.intersects(accounts))
        && mayMatch(transaction, accounts);
  }

  /// Whether the transaction could match if it has further accounts than the known ones.
  public boolean mayMatch(TransactionView transaction, TransactionAccounts accounts) {
    return (vote.isEmpty() || vote.get() == transaction.isSimpleVote())
        && (signature.isEmpty()
            || (transaction.signatureCount() > 0
                && signature.get().matches(transaction.bytes(), transaction.signatureOffset(0))))
        && conditions.matches(transaction)
        && !exclude.intersects(accounts);
  }
}
