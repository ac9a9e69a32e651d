/// Reed-Solomon coding over GF(2^8) for Solana's FEC sets. Start with [ReedSolomon].
///
/// The code is the systematic code of the `reed-solomon-erasure` crate that Agave uses. The k data
/// shards are the values of a polynomial of degree below k at the field elements 0..k-1, and the
/// coding shards are its values at the elements that follow.
///
/// `AdditiveFft` encodes and recovers sets of 32 data and 32 coding shards, which current clusters
/// use. Other sizes use Lagrange `Interpolation`. Both run on a scalar or a vector `GaloisKernel`,
/// with equal results.
///
/// Only `VectorKernel` needs the module `jdk.incubator.vector`, and it is loaded only if that
/// module is available. Instances are not thread-safe.
@NullMarked
package org.vexor.turbine.erasure;

import org.jspecify.annotations.NullMarked;
