package org.vexor.linux.netlink;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.socket.SocketAddress;

/// A view of part of a netlink message. Out-of-range reads return zero, so a truncated message
/// never throws.
///
/// Integers are in host order, which is little-endian on both supported architectures; addresses
/// are in network order.
final class Bytes {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle NETWORK_INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle NETWORK_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /// Masks out the NLA_F_NESTED and NLA_F_NET_BYTEORDER flags.
  private static final int NLA_TYPE_MASK = 0x3FFF;

  private static final int ATTRIBUTE_HEADER_BYTES = 4;
  private static final Bytes NONE = new Bytes(new byte[0]);

  private final byte[] array;
  private final int from;
  private final int length;

  Bytes(byte[] array) {
    this(array, 0, array.length);
  }

  private Bytes(byte[] array, int from, int length) {
    this.array = array;
    this.from = from;
    this.length = length;
  }

  static Bytes none() {
    return NONE;
  }

  int length() {
    return length;
  }

  byte[] toArray() {
    return Arrays.copyOfRange(array, from, from + length);
  }

  private boolean has(int at, int size) {
    return at >= 0 && size >= 0 && size <= length && at <= length - size;
  }

  int u8(int at) {
    return has(at, 1) ? array[from + at] & 0xFF : 0;
  }

  int u16(int at) {
    return has(at, 2) ? (short) SHORT.get(array, from + at) & 0xFFFF : 0;
  }

  int s32(int at) {
    return has(at, 4) ? (int) INT.get(array, from + at) : 0;
  }

  long s64(int at) {
    return has(at, 8) ? (long) LONG.get(array, from + at) : 0;
  }

  /// Returns whether the length is that of an IPv4 or IPv6 address.
  boolean isAddress() {
    return length == 4 || length == 16;
  }

  /// Returns the upper 64 bits of the address, or 0 if this is not an address.
  long addressHigh() {
    return length == 16 ? (long) NETWORK_LONG.get(array, from) : 0;
  }

  /// Returns the lower 64 bits of the address, with IPv4 mapped, or 0 if this is not an address.
  long addressLow() {
    return switch (length) {
      case 4 ->
          SocketAddress.MAPPED_PREFIX | Integer.toUnsignedLong((int) NETWORK_INT.get(array, from));
      case 16 -> (long) NETWORK_LONG.get(array, from + 8);
      default -> 0;
    };
  }

  /// Returns a MAC address as a big-endian 48-bit value, or -1 if the length is not 6.
  long mac() {
    if (length != 6) {
      return -1;
    }
    long mac = 0;
    for (int i = 0; i < 6; i++) {
      mac = mac << 8 | u8(i);
    }
    return mac;
  }

  /// Returns the NUL-terminated string.
  String text() {
    int end = from;
    while (end < from + length && array[end] != 0) {
      end++;
    }
    return new String(array, from, end - from, UTF_8);
  }

  /// Returns a sub-range, or an empty view if it is out of bounds.
  Bytes slice(int at, int size) {
    return has(at, size) ? new Bytes(array, from + at, size) : NONE;
  }

  /// Returns the bytes from `at` on, or an empty view if that is out of bounds.
  Bytes after(int at) {
    return slice(at, length - at);
  }

  /// Returns the size of the attribute at `at`, including its header, or 0 if it is malformed.
  private int attributeSize(int at) {
    int size = u16(at);
    return size >= ATTRIBUTE_HEADER_BYTES && size <= length - at ? size : 0;
  }

  /// Returns the payload of the last attribute of `type`.
  Optional<Bytes> attribute(int type) {
    List<Bytes> found = attributes(type);
    return found.isEmpty() ? Optional.empty() : Optional.of(found.getLast());
  }

  /// Returns the payloads of all attributes of `type`, in order.
  List<Bytes> attributes(int type) {
    var found = new ArrayList<Bytes>();
    int size;
    for (int at = 0; (size = attributeSize(at)) > 0; at += align(size)) {
      if ((u16(at + 2) & NLA_TYPE_MASK) == type) {
        found.add(slice(at + ATTRIBUTE_HEADER_BYTES, size - ATTRIBUTE_HEADER_BYTES));
      }
    }
    return found;
  }

  /// Returns a bit set of the attribute types present; bit 63 stands for 63 and above.
  long attributeTypes() {
    long types = 0;
    int size;
    for (int at = 0; (size = attributeSize(at)) > 0; at += align(size)) {
      types |= 1L << Math.min(u16(at + 2) & NLA_TYPE_MASK, 63);
    }
    return types;
  }

  int s32Attribute(int type, int defaultValue) {
    return attribute(type).filter(b -> b.length >= 4).map(b -> b.s32(0)).orElse(defaultValue);
  }

  /// Netlink aligns messages and attributes to 4 bytes.
  static int align(int size) {
    return (size + 3) & ~3;
  }
}
