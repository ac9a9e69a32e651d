/// BLS12-381 signatures for Alpenglow votes. Many [BlsSignature]s aggregate into one of the same
/// size, which is verified against the [KeySum] of the signers' [BlsPublicKey]s.
///
/// Keys and signatures are subgroup-checked when they are parsed. Aggregate only keys with a
/// verified proof of possession, as those in a rank map are. All types except [KeySum] are
/// immutable.
///
/// Keys are in G1 and signatures in G2, with ZCash's encoding and the proof-of-possession
/// ciphersuite of draft-irtf-cfrg-bls-signature. The arithmetic is done by blst, as in Agave.
@NullMarked
package org.vexor.solana.bls;

import org.jspecify.annotations.NullMarked;
