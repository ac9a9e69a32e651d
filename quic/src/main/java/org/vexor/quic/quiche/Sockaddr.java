package org.vexor.quic.quiche;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/// Decodes the native `sockaddr` structures that Netty exchanges with quiche, the QUIC library.
/// Thread-safe.
///
/// Netty writes the port in native byte order up to version 4.2.21, and in network byte order since
/// 4.2.22. This class detects the order by letting Netty encode known addresses.
public final class Sockaddr {
  private static final short AF_INET = 2;
  private static final int PORT_OFFSET = 2;
  private static final int IPV4_OFFSET = 4;
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_OFFSET = 8;
  private static final int IPV6_BYTES = 16;
  private static final int SOCKADDR_STORAGE_BYTES = 128;
  private static final int PROBE_PORT = 0x1234;
  private static final ByteOrder PORT_ORDER = detectPortOrder();

  private Sockaddr() {}

  /// Returns whether the `sockaddr` at `offset` holds an IPv4 address.
  public static boolean isIpv4(MemorySegment memory, long offset) {
    return memory.get(ValueLayout.JAVA_SHORT_UNALIGNED, offset) == AF_INET;
  }

  /// Decodes the `sockaddr_in` or `sockaddr_in6` at `offset`. Each call allocates a new address.
  public static InetSocketAddress read(MemorySegment memory, long offset) {
    return read(memory, offset, PORT_ORDER);
  }

  private static InetSocketAddress read(MemorySegment memory, long offset, ByteOrder order) {
    MemorySegment address =
        isIpv4(memory, offset)
            ? memory.asSlice(offset + IPV4_OFFSET, IPV4_BYTES)
            : memory.asSlice(offset + IPV6_OFFSET, IPV6_BYTES);
    int port = memory.get(ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(order), offset + PORT_OFFSET);
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(address.toArray(ValueLayout.JAVA_BYTE)), port);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address length", e);
    }
  }

  private static ByteOrder detectPortOrder() {
    for (ByteOrder order : List.of(ByteOrder.BIG_ENDIAN, ByteOrder.LITTLE_ENDIAN)) {
      if (roundTrips("192.0.2.1", order) && roundTrips("2001:db8::1", order)) {
        return order;
      }
    }
    throw new LinkageError("Netty encodes socket addresses in an unknown layout");
  }

  private static boolean roundTrips(String literal, ByteOrder order) {
    var address = new InetSocketAddress(InetAddress.ofLiteral(literal), PROBE_PORT);
    MemorySegment memory = Arena.ofAuto().allocate(SOCKADDR_STORAGE_BYTES, Long.BYTES);
    try {
      Class<?> encoder = Bindings.type("SockaddrIn");
      int _ =
          (int)
              MethodHandles.privateLookupIn(encoder, MethodHandles.lookup())
                  .findStatic(
                      encoder,
                      "setAddress",
                      MethodType.methodType(int.class, ByteBuffer.class, InetSocketAddress.class))
                  .invokeExact(memory.asByteBuffer().order(ByteOrder.nativeOrder()), address);
    } catch (ReflectiveOperationException e) {
      throw Bindings.missing(e);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
    return read(memory, 0, order).equals(address);
  }
}
