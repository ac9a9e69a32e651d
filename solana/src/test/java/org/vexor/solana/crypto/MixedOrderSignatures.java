package org.vexor.solana.crypto;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Signatures whose key and R have a torsion component. All satisfy the cofactored equation of RFC
/// 8032; Agave accepts only those that also satisfy the cofactorless one.
final class MixedOrderSignatures {
  private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
  private static final BigInteger L =
      BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));
  private static final BigInteger D =
      divide(BigInteger.valueOf(-121665), BigInteger.valueOf(121666));
  private static final Point BASE = point(divide(BigInteger.valueOf(4), BigInteger.valueOf(5)));
  private static final Point ORDER_8 =
      point(new BigInteger("7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7", 16));

  private record Point(BigInteger x, BigInteger y) {
    Point plus(int times, Point other) {
      if (times == 0) {
        return this;
      }
      BigInteger xx = x.multiply(other.x);
      BigInteger yy = y.multiply(other.y);
      BigInteger product = D.multiply(xx).multiply(yy);
      return new Point(
              divide(x.multiply(other.y).add(y.multiply(other.x)), BigInteger.ONE.add(product)),
              divide(yy.add(xx), BigInteger.ONE.subtract(product)))
          .plus(times - 1, other);
    }

    byte[] encode() {
      return littleEndian(x.testBit(0) ? y.setBit(255) : y);
    }
  }

  private MixedOrderSignatures() {}

  /// With A = B + iT, R = 2B + jT and S = 2 + k, SB = R + kA holds exactly if 8 divides j + ki.
  static List<SignedMessage> generate(boolean valid) throws NoSuchAlgorithmException {
    var sha512 = MessageDigest.getInstance("SHA-512");
    List<SignedMessage> signatures = new ArrayList<>();
    List<byte[]> keys = withEachTorsionComponent(BASE);
    List<byte[]> commitments = withEachTorsionComponent(BASE.plus(1, BASE));
    for (int n = 0; signatures.size() < 64; n++) {
      int i = 1 + n % 7;
      int j = n % 8;
      byte[] key = keys.get(i);
      byte[] r = commitments.get(j);
      byte[] message = BigInteger.valueOf(n).toByteArray();
      sha512.update(r);
      sha512.update(key);
      BigInteger k = new BigInteger(1, reverse(sha512.digest(message))).mod(L);
      if (((j + k.intValue() * i) % 8 == 0) == valid) {
        byte[] signature =
            ByteBuffer.allocate(Signature.LENGTH)
                .put(r)
                .put(littleEndian(k.add(BigInteger.TWO).mod(L)))
                .array();
        signatures.add(SignedMessage.of(message, Signature.of(signature), Pubkey.of(key)));
      }
    }
    return signatures;
  }

  /// The encodings of `point` + iT, for i from 0 to 7.
  private static List<byte[]> withEachTorsionComponent(Point point) {
    return IntStream.range(0, 8).mapToObj(i -> point.plus(i, ORDER_8).encode()).toList();
  }

  /// The point with an even x (RFC 8032, section 5.1.3).
  private static Point point(BigInteger y) {
    BigInteger square =
        divide(y.pow(2).subtract(BigInteger.ONE), D.multiply(y.pow(2)).add(BigInteger.ONE));
    BigInteger x = square.modPow(P.shiftRight(3).add(BigInteger.ONE), P);
    if (!x.pow(2).mod(P).equals(square)) {
      x = x.multiply(BigInteger.TWO.modPow(P.shiftRight(2), P)).mod(P);
    }
    return new Point(x.testBit(0) ? P.subtract(x) : x, y);
  }

  private static BigInteger divide(BigInteger dividend, BigInteger divisor) {
    return dividend.multiply(divisor.modInverse(P)).mod(P);
  }

  private static byte[] littleEndian(BigInteger number) {
    return Arrays.copyOf(reverse(number.toByteArray()), 32);
  }

  private static byte[] reverse(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return reversed;
  }
}
