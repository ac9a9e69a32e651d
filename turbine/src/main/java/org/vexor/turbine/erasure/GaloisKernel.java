package org.vexor.turbine.erasure;

import org.vexor.solana.vector.VectorModule;

/// Element-wise GF(2^8) arithmetic on rows, which are arrays of [#ROW_BYTES] bytes. Factors are in
/// 0..255. Implementations are stateless.
interface GaloisKernel {
  /// The length of a row. It is large enough for one shard of an FEC set with 32 data and 32 coding
  /// shreds, and is a multiple of every SIMD vector size.
  int ROW_BYTES = 1024;

  /// Returns the name of this kernel, for reports.
  String name();

  /// Computes `a += b`.
  void add(byte[] a, byte[] b);

  /// Computes `a *= factor`.
  void multiply(byte[] a, int factor);

  /// Computes `a += factor * b`.
  void multiplyAdd(byte[] a, byte[] b, int factor);

  /// Computes the FFT butterfly: `a += factor * b`, then `b += a`.
  void butterfly(byte[] a, byte[] b, int factor);

  /// Reverses [#butterfly]: computes `b += a`, then `a += factor * b`.
  void inverseButterfly(byte[] a, byte[] b, int factor);

  /// Returns the fastest kernel that this JVM can run.
  static GaloisKernel best() {
    if (!VectorModule.isUsable()) {
      return new ScalarKernel();
    }
    try {
      // Load VectorKernel by reflection, so that no other class depends on the optional module
      // jdk.incubator.vector.
      return (GaloisKernel)
          Class.forName("org.vexor.turbine.erasure.VectorKernel")
              .getDeclaredMethod("preferred")
              .invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "the vector kernel is missing from this build of org.vexor.turbine.erasure", e);
    }
  }
}
