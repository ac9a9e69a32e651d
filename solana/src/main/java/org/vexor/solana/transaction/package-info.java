/// Parsing, building, signing and verifying transactions. The entry points are [TransactionView]
/// and [MessageBuilder].
///
/// ```
/// bytes -> TransactionView.parse -> offsets -> InstructionCursor, LookupCursor        hot: nothing copied
///                 |-> sanitize, verify(SignatureCheck)
///                 `-> Transaction.of -> Transaction, Message, Instruction             cold: immutable objects
/// MessageBuilder -> Message -> Transaction.sign(signers) -> toByteArray -> bytes
/// ```
///
/// After a successful parse, every offset is within the input. Malformed input yields a
/// [TransactionRefusal], never an exception. Lengths must be canonical, so each transaction has one
/// encoding.
@NullMarked
package org.vexor.solana.transaction;

import org.jspecify.annotations.NullMarked;
