package org.vexor.serve.stream.filter;

import java.util.List;
import java.util.Optional;
import org.vexor.serve.stream.table.TransactionAccounts;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;

/// Yellowstone's transaction filter: every given condition must hold. Immutable.
public final class TransactionFilter {
  private final Optional<Boolean> vote;
  private final KeySet exclude;
  final KeySet include;
  final KeySet required;
  final Optional<Signature> signature;

  /// @throws IllegalArgumentException if an account or the signature is not valid base58
  public TransactionFilter(
      Optional<Boolean> vote,
      List<String> include,
      List<String> exclude,
      List<String> required,
      Optional<String> signature) {
    this.vote = vote;
    this.include = new KeySet(include);
    this.exclude = new KeySet(exclude);
    this.required = new KeySet(required);
    this.signature = signature.map(Signature::fromBase58);
  }

  /// The number of accounts that it names.
  public int accounts() {
    return include.size() + exclude.size() + required.size();
  }

  /// Whether a [FilterIndex] can find it. Other filters have to be tried on every transaction.
  public boolean isIndexed() {
    return include.size() > 0 || required.size() > 0 || signature.isPresent();
  }

  /// Whether further accounts could undo a match.
  public boolean excludes() {
    return exclude.size() > 0;
  }

  public boolean matches(TransactionView transaction, TransactionAccounts accounts) {
    return (vote.isEmpty() || vote.get() == transaction.isSimpleVote())
        && (signature.isEmpty()
            || (transaction.signatureCount() > 0
                && signature.get().matches(transaction.bytes(), transaction.signatureOffset(0))))
        && required.isWithin(accounts)
        && (include.size() == 0 || include.intersects(accounts))
        && !exclude.intersects(accounts);
  }
}
