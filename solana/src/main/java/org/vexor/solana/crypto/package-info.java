/// Ed25519 signing and strict verification. The entry points are [Ed25519Verifier], [Keypair] and
/// [KeypairFile].
///
/// Providers disagree on edge cases such as non-canonical encodings and small-order points, but a
/// node must accept exactly what the cluster accepts. [StrictRules] decides these cases before
/// [Ed25519Provider] calls Corretto or the JDK.
///
/// Private keys never appear in messages or `toString`. Verifiers and signers are thread-safe.
@NullMarked
package org.vexor.solana.crypto;

import org.jspecify.annotations.NullMarked;
