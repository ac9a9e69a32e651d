package org.vexor.turbine.erasure;

import org.vexor.solana.vector.VectorModule;

/// GF(2^8) arithmetic on rows, which are arrays of [#ROW_BYTES]. Factors are 0..255.
/// Implementations are stateless.
interface GaloisKernel {
  /// Holds the shard of any 32:32 set, and is a multiple of every vector size.
  int ROW_BYTES = 1024;

  /// The name shown in reports.
  String name();

  /// `a += b`
  void add(byte[] a, byte[] b);

  /// `a *= factor`
  void multiply(byte[] a, int factor);

  /// `a += factor * b`
  void multiplyAdd(byte[] a, byte[] b, int factor);

  /// `a += factor * b`, then `b += a`
  void butterfly(byte[] a, byte[] b, int factor);

  /// `b += a`, then `a += factor * b`
  void inverseButterfly(byte[] a, byte[] b, int factor);

  /// The fastest kernel that this JVM can run.
  static GaloisKernel best() {
    if (!VectorModule.isUsable()) {
      return new ScalarKernel();
    }
    try {
      // By reflection, so that no other class needs the incubator module to link.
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
