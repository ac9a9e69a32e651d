/// Reed-Solomon coding over GF(2^8) for Solana's FEC sets. Start with [ReedSolomon].
///
/// The code is the systematic one of Agave's `reed-solomon-erasure` crate: shard r is the value at
/// the field element r of the polynomial of degree below k whose values at 0..k-1 are the data
/// shards. `AdditiveFft` encodes and recovers the 32:32 sets of current clusters; other geometries
/// use Lagrange `Interpolation`. Both run on a scalar or vector `GaloisKernel`, with equal results.
///
/// Only `VectorKernel` needs the module `jdk.incubator.vector`, and it is loaded only where that is
/// available. Instances are not thread-safe.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.erasure;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
