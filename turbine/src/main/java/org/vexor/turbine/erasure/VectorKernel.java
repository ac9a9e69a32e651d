package org.vexor.turbine.erasure;

import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.XOR;

import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.VectorSpecies;
import org.vexor.solana.vector.VectorWidth;

/// A [GaloisKernel] that uses the Vector API. It multiplies a byte by a factor by looking up the
/// products of the byte's low and high nibbles with vector shuffles, and adding them.
///
/// `selectFrom` wraps its indexes, and the lookup tables repeat every 16 bytes, so the nibbles need
/// not be masked. The multiplication is duplicated in each loop, because vectors passed to a helper
/// method are allocated on the heap if HotSpot's C2 compiler does not inline it. There is a
/// subclass per vector width because C2 needs the species to be a constant.
abstract class VectorKernel implements GaloisKernel {
  private static final int MAX_VECTOR_BYTES = 64;
  private static final byte[] LOW_PRODUCTS = nibbleProducts(0);
  private static final byte[] HIGH_PRODUCTS = nibbleProducts(4);

  /// Returns the kernel for the fastest vector width on this CPU.
  static GaloisKernel preferred() {
    return of(VectorWidth.fastest(ByteVector.SPECIES_PREFERRED.vectorBitSize()));
  }

  /// Returns the kernel with the widest vectors of at most `bits` bits. A width that the CPU does
  /// not support gives correct results, but is very slow.
  static GaloisKernel of(int bits) {
    if (bits >= 512) {
      return new Bits512();
    }
    if (bits >= 256) {
      return new Bits256();
    }
    return bits >= 128 ? new Bits128() : new ScalarKernel();
  }

  private static byte[] nibbleProducts(int shift) {
    byte[] table = new byte[256 * MAX_VECTOR_BYTES];
    for (int i = 0; i < table.length; i++) {
      table[i] = (byte) GaloisField.multiply(i / MAX_VECTOR_BYTES, (i & 0x0f) << shift);
    }
    return table;
  }

  abstract VectorSpecies<Byte> species();

  @Override
  public final String name() {
    return "vector, " + species().vectorBitSize() + " bits";
  }

  @Override
  public final void add(byte[] a, byte[] b) {
    VectorSpecies<Byte> species = species();
    for (int i = 0; i < ROW_BYTES; i += species.length()) {
      ByteVector.fromArray(species, a, i)
          .lanewise(XOR, ByteVector.fromArray(species, b, i))
          .intoArray(a, i);
    }
  }

  @Override
  public final void multiply(byte[] a, int factor) {
    VectorSpecies<Byte> species = species();
    ByteVector low = ByteVector.fromArray(species, LOW_PRODUCTS, factor * MAX_VECTOR_BYTES);
    ByteVector high = ByteVector.fromArray(species, HIGH_PRODUCTS, factor * MAX_VECTOR_BYTES);
    for (int i = 0; i < ROW_BYTES; i += species.length()) {
      ByteVector y = ByteVector.fromArray(species, a, i);
      ByteVector shifted = y.reinterpretAsInts().lanewise(LSHR, 4).reinterpretAsBytes();
      y.selectFrom(low).lanewise(XOR, shifted.selectFrom(high)).intoArray(a, i);
    }
  }

  @Override
  public final void multiplyAdd(byte[] a, byte[] b, int factor) {
    VectorSpecies<Byte> species = species();
    ByteVector low = ByteVector.fromArray(species, LOW_PRODUCTS, factor * MAX_VECTOR_BYTES);
    ByteVector high = ByteVector.fromArray(species, HIGH_PRODUCTS, factor * MAX_VECTOR_BYTES);
    for (int i = 0; i < ROW_BYTES; i += species.length()) {
      ByteVector y = ByteVector.fromArray(species, b, i);
      ByteVector shifted = y.reinterpretAsInts().lanewise(LSHR, 4).reinterpretAsBytes();
      ByteVector.fromArray(species, a, i)
          .lanewise(XOR, y.selectFrom(low))
          .lanewise(XOR, shifted.selectFrom(high))
          .intoArray(a, i);
    }
  }

  @Override
  public final void butterfly(byte[] a, byte[] b, int factor) {
    VectorSpecies<Byte> species = species();
    ByteVector low = ByteVector.fromArray(species, LOW_PRODUCTS, factor * MAX_VECTOR_BYTES);
    ByteVector high = ByteVector.fromArray(species, HIGH_PRODUCTS, factor * MAX_VECTOR_BYTES);
    for (int i = 0; i < ROW_BYTES; i += species.length()) {
      ByteVector y = ByteVector.fromArray(species, b, i);
      ByteVector shifted = y.reinterpretAsInts().lanewise(LSHR, 4).reinterpretAsBytes();
      ByteVector x =
          ByteVector.fromArray(species, a, i)
              .lanewise(XOR, y.selectFrom(low))
              .lanewise(XOR, shifted.selectFrom(high));
      x.intoArray(a, i);
      y.lanewise(XOR, x).intoArray(b, i);
    }
  }

  @Override
  public final void inverseButterfly(byte[] a, byte[] b, int factor) {
    VectorSpecies<Byte> species = species();
    ByteVector low = ByteVector.fromArray(species, LOW_PRODUCTS, factor * MAX_VECTOR_BYTES);
    ByteVector high = ByteVector.fromArray(species, HIGH_PRODUCTS, factor * MAX_VECTOR_BYTES);
    for (int i = 0; i < ROW_BYTES; i += species.length()) {
      ByteVector x = ByteVector.fromArray(species, a, i);
      ByteVector y = ByteVector.fromArray(species, b, i).lanewise(XOR, x);
      ByteVector shifted = y.reinterpretAsInts().lanewise(LSHR, 4).reinterpretAsBytes();
      y.intoArray(b, i);
      x.lanewise(XOR, y.selectFrom(low)).lanewise(XOR, shifted.selectFrom(high)).intoArray(a, i);
    }
  }

  private static final class Bits128 extends VectorKernel {
    @Override
    VectorSpecies<Byte> species() {
      return ByteVector.SPECIES_128;
    }
  }

  private static final class Bits256 extends VectorKernel {
    @Override
    VectorSpecies<Byte> species() {
      return ByteVector.SPECIES_256;
    }
  }

  private static final class Bits512 extends VectorKernel {
    @Override
    VectorSpecies<Byte> species() {
      return ByteVector.SPECIES_512;
    }
  }
}
