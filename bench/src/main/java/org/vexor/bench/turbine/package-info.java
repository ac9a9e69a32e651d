/// Single-threaded JMH benchmarks of the shred path, without I/O. Start with [BenchInput].
///
/// All use the same shreds, generated or read from a capture, so that another implementation can be
/// measured on the same bytes. An invocation is one pass over the input, and throws if it skipped
/// any work. The erasure kernels are package-private, so their benchmark is in
/// `org.vexor.turbine.erasure`.
@NullMarked
package org.vexor.bench.turbine;

import org.jspecify.annotations.NullMarked;
