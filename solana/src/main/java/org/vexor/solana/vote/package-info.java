/// Tower BFT vote transactions. Start with [VoteTransactions] and [TowerSync].
///
/// Malformed input yields a [VoteRefusal], never an exception. Parsing and serializing a vote
/// reproduces its bytes. The package contains no consensus logic.
@NullMarked
package org.vexor.solana.vote;

import org.jspecify.annotations.NullMarked;
