/// Solana's basic value types: [Pubkey], [Hash] and [Signature], with their base58 encoding.
///
/// Values are immutable and ordered by unsigned bytes, as in Rust. Slots are plain `long` values,
/// which [Epochs] maps to epochs. Depends only on the JDK.
@NullMarked
package org.vexor.solana;

import org.jspecify.annotations.NullMarked;
