package org.vexor.solana.crypto.lanes;

/// Fixed exponentiations of a field element per lane, with the standard addition chain for 2^255 -
/// 19.
final class FieldPowers {
  private final long[] eleven = FieldLanes.zero();
  private final long[] high = FieldLanes.zero();
  private final long[] five = FieldLanes.zero();
  private final long[] ten = FieldLanes.zero();
  private final long[] twenty = FieldLanes.zero();
  private final long[] scratch = FieldLanes.zero();

  /// Computes the inverse a^(p - 2), which is 0 for 0.
  void invert(long[] a, long[] out) {
    raise(a);
    FieldLanes.square(high, 5, scratch);
    FieldLanes.multiply(scratch, eleven, out);
  }

  /// Computes a^((p - 5) / 8), for square roots.
  void rootPower(long[] a, long[] out) {
    raise(a);
    FieldLanes.square(high, 2, scratch);
    FieldLanes.multiply(scratch, a, out);
  }

  /// Sets `high` to a^(2^250 - 1) and `eleven` to a^11. The other fields are named after n in
  /// a^(2^n - 1).
  private void raise(long[] a) {
    FieldLanes.square(a, 1, high); // a^2
    FieldLanes.square(high, 2, scratch);
    FieldLanes.multiply(scratch, a, scratch); // a^9
    FieldLanes.multiply(scratch, high, eleven);
    FieldLanes.square(eleven, 1, five);
    FieldLanes.multiply(five, scratch, five);
    squareAndMultiply(five, 5, five, ten);
    squareAndMultiply(ten, 10, ten, twenty);
    squareAndMultiply(twenty, 20, twenty, high); // 40
    squareAndMultiply(high, 10, ten, high); // 50
    squareAndMultiply(high, 50, high, twenty); // 100
    squareAndMultiply(twenty, 100, twenty, scratch); // 200
    FieldLanes.square(scratch, 50, scratch);
    FieldLanes.multiply(scratch, high, high);
  }

  private void squareAndMultiply(long[] a, int squarings, long[] b, long[] out) {
    FieldLanes.square(a, squarings, scratch);
    FieldLanes.multiply(scratch, b, out);
  }
}
