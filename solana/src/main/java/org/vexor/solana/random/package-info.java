/// Deterministic sampling that matches Agave bit for bit: [ChaCha] generates the stream,
/// [WeightedShuffle] orders the turbine tree, and [WeightedIndex] draws the leader schedule.
///
/// Weights are unsigned 64-bit values, and sampling does not allocate. Not for generating secrets.
/// Only [WeightedIndex] and [Uniform] are thread-safe.
@NullMarked
package org.vexor.solana.random;

import org.jspecify.annotations.NullMarked;
