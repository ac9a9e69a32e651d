package org.vexor.turbine.erasure;

/// A [GaloisKernel] that multiplies one byte at a time by table lookup. Runs on any JVM.
final class ScalarKernel implements GaloisKernel {
  private static final byte[][] PRODUCTS = new byte[256][256];

  static {
    for (int a = 0; a < 256; a++) {
      for (int b = 0; b < 256; b++) {
        PRODUCTS[a][b] = (byte) GaloisField.multiply(a, b);
      }
    }
  }

  @Override
  public String name() {
    return "scalar";
  }

  @Override
  public void add(byte[] a, byte[] b) {
    for (int i = 0; i < ROW_BYTES; i++) {
      a[i] ^= b[i];
    }
  }

  @Override
  public void multiply(byte[] a, int factor) {
    byte[] products = PRODUCTS[factor];
    for (int i = 0; i < ROW_BYTES; i++) {
      a[i] = products[a[i] & 0xff];
    }
  }

  @Override
  public void multiplyAdd(byte[] a, byte[] b, int factor) {
    byte[] products = PRODUCTS[factor];
    for (int i = 0; i < ROW_BYTES; i++) {
      a[i] ^= products[b[i] & 0xff];
    }
  }

  @Override
  public void butterfly(byte[] a, byte[] b, int factor) {
    multiplyAdd(a, b, factor);
    add(b, a);
  }

  @Override
  public void inverseButterfly(byte[] a, byte[] b, int factor) {
    add(b, a);
    multiplyAdd(a, b, factor);
  }
}
