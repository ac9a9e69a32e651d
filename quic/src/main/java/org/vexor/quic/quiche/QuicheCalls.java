package org.vexor.quic.quiche;

import io.netty.handler.codec.quic.QuicChannel;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;

/// Calls quiche, the native QUIC library, through Netty's package-private JNI bindings. A `long
/// connection` parameter is the native address that [#address] returns, and an `address` parameter
/// is the native address of a data buffer. Event loop only.
public final class QuicheCalls {
  /// The result code for "nothing more to do". This and the next three codes are from `enum
  /// quiche_error`.
  public static final int DONE = -1;

  /// A buffer is too small; when a datagram is sent, this means that it exceeds the maximum
  /// datagram size.
  public static final int BUFFER_TOO_SHORT = -2;

  /// The stream does not exist, or has been freed.
  public static final int INVALID_STREAM_STATE = -7;

  /// The peer has sent STOP_SENDING for the stream.
  public static final int STREAM_STOPPED = -15;

  /// The direction in which [#shutdown] sends STOP_SENDING, from `enum quiche_shutdown`.
  public static final int SHUTDOWN_READ = 0;

  /// The direction in which [#shutdown] sends RESET_STREAM.
  public static final int SHUTDOWN_WRITE = 1;

  /// quiche's default stream urgency.
  private static final byte DEFAULT_URGENCY = 127;

  private static final MethodHandle CONNECTION;
  private static final MethodHandle IS_FREED;
  private static final MethodHandle ADDRESS;
  private static final MethodHandle ID_GENERATOR;
  private static final MethodHandle NEXT_ID;
  private static final MethodHandle SEND_AND_FLUSH;
  private static final MethodHandle PACKET_RECEIVE;
  private static final MethodHandle PACKET_SEND;
  private static final MethodHandle MAX_PACKET;
  private static final MethodHandle DATAGRAM_RECEIVE;
  private static final MethodHandle DATAGRAM_SEND;
  private static final MethodHandle STREAM_SEND;
  private static final MethodHandle STREAM_PRIORITY;
  private static final MethodHandle STREAM_RECEIVE;
  private static final MethodHandle STREAM_SHUTDOWN;
  private static final MethodHandle STREAM_CAPACITY;
  private static final MethodHandle UNI_STREAMS_LEFT;
  private static final MethodHandle BIDI_STREAMS_LEFT;
  private static final MethodHandle READABLE;
  private static final MethodHandle ITERATOR_NEXT;
  private static final MethodHandle ITERATOR_FREE;

  static {
    try {
      Class<?> channel = Bindings.type("QuicheQuicChannel");
      Class<?> connection = Bindings.type("QuicheQuicConnection");
      Class<?> idGeneratorClass = Bindings.type("QuicStreamIdGenerator");
      Lookup lookup = MethodHandles.privateLookupIn(channel, MethodHandles.lookup());
      MethodType channelGetterType = MethodType.methodType(Object.class, QuicChannel.class);
      CONNECTION = lookup.findGetter(channel, "connection", connection).asType(channelGetterType);
      ID_GENERATOR =
          lookup.findGetter(channel, "idGenerator", idGeneratorClass).asType(channelGetterType);
      SEND_AND_FLUSH =
          lookup
              .findVirtual(channel, "connectionSendAndFlush", MethodType.methodType(void.class))
              .asType(MethodType.methodType(void.class, QuicChannel.class));
      ADDRESS = method(lookup, connection, "address", long.class);
      IS_FREED = method(lookup, connection, "isFreed", boolean.class);
      NEXT_ID = method(lookup, idGeneratorClass, "nextStreamId", long.class, boolean.class);
      Class<?> longType = long.class;
      Class<?> intType = int.class;
      PACKET_RECEIVE =
          nativeFunction(
              lookup, "quiche_conn_recv", intType, longType, longType, intType, longType);
      PACKET_SEND =
          nativeFunction(
              lookup, "quiche_conn_send", intType, longType, longType, intType, longType);
      MAX_PACKET =
          nativeFunction(lookup, "quiche_conn_max_send_udp_payload_size", intType, longType);
      DATAGRAM_RECEIVE =
          nativeFunction(lookup, "quiche_conn_dgram_recv", intType, longType, longType, intType);
      DATAGRAM_SEND =
          nativeFunction(lookup, "quiche_conn_dgram_send", intType, longType, longType, intType);
      STREAM_SEND =
          nativeFunction(
              lookup,
              "quiche_conn_stream_send",
              intType,
              longType,
              longType,
              longType,
              intType,
              boolean.class);
      STREAM_PRIORITY =
          nativeFunction(
              lookup,
              "quiche_conn_stream_priority",
              intType,
              longType,
              longType,
              byte.class,
              boolean.class);
      STREAM_RECEIVE =
          nativeFunction(
              lookup,
              "quiche_conn_stream_recv",
              intType,
              longType,
              longType,
              longType,
              intType,
              longType,
              longType);
      STREAM_SHUTDOWN =
          nativeFunction(
              lookup,
              "quiche_conn_stream_shutdown",
              intType,
              longType,
              longType,
              intType,
              longType);
      STREAM_CAPACITY =
          nativeFunction(lookup, "quiche_conn_stream_capacity", longType, longType, longType);
      UNI_STREAMS_LEFT =
          nativeFunction(lookup, "quiche_conn_peer_streams_left_uni", longType, longType);
      BIDI_STREAMS_LEFT =
          nativeFunction(lookup, "quiche_conn_peer_streams_left_bidi", longType, longType);
      READABLE = nativeFunction(lookup, "quiche_conn_readable", longType, longType);
      ITERATOR_NEXT =
          nativeFunction(lookup, "quiche_stream_iter_next", intType, longType, long[].class);
      ITERATOR_FREE = nativeFunction(lookup, "quiche_stream_iter_free", void.class, longType);
    } catch (ReflectiveOperationException e) {
      throw Bindings.missing(e);
    }
  }

  private QuicheCalls() {}

  private static MethodHandle method(
      Lookup lookup, Class<?> owner, String name, Class<?> result, Class<?>... arguments)
      throws ReflectiveOperationException {
    MethodType type = MethodType.methodType(result, arguments);
    return lookup.findVirtual(owner, name, type).asType(type.insertParameterTypes(0, Object.class));
  }

  private static MethodHandle nativeFunction(
      Lookup lookup, String name, Class<?> result, Class<?>... arguments)
      throws ReflectiveOperationException {
    return lookup.findStatic(
        Bindings.type("Quiche"), name, MethodType.methodType(result, arguments));
  }

  /// Returns Netty's package-private wrapper of the channel's quiche connection. It does not change
  /// once the connection is established.
  public static Object connection(QuicChannel channel) {
    try {
      return (Object) CONNECTION.invokeExact(channel);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns the native address of quiche's connection, or -1 once it is freed.
  public static long address(Object connection) {
    try {
      return (boolean) IS_FREED.invokeExact(connection)
          ? -1
          : (long) ADDRESS.invokeExact(connection);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Allocates the ID of the next locally initiated unidirectional stream.
  public static long nextStream(QuicChannel channel) {
    try {
      return (long) NEXT_ID.invokeExact((Object) ID_GENERATOR.invokeExact(channel), false);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Sends and flushes quiche's pending packets. While Netty is reading a batch of packets, it
  /// defers this to the end of the batch.
  public static void sendAndFlush(QuicChannel channel) {
    try {
      SEND_AND_FLUSH.invokeExact(channel);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Processes one received packet, which is decrypted in place.
  ///
  /// @param info the address of a `quiche_recv_info`
  /// @return the number of bytes processed, or a negative error code
  public static int receivePacket(long connection, long address, int length, long info) {
    try {
      return (int) PACKET_RECEIVE.invokeExact(connection, address, length, info);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Generates the next outgoing packet.
  ///
  /// @param info the address of a `quiche_send_info` to fill
  /// @return the packet's length, 0 if the call should be repeated, [#DONE] if there is nothing to
  ///   send, or another negative error code
  public static int sendPacket(long connection, long address, int capacity, long info) {
    try {
      return (int) PACKET_SEND.invokeExact(connection, address, capacity, info);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns the size in bytes of the largest UDP payload that the connection can currently send.
  public static int maxPacketBytes(long connection) {
    try {
      return (int) MAX_PACKET.invokeExact(connection);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Removes the oldest received datagram from quiche's queue.
  ///
  /// @return its length, or [#DONE] if the queue is empty
  public static int receiveDatagram(long connection, long address, int capacity) {
    try {
      return (int) DATAGRAM_RECEIVE.invokeExact(connection, address, capacity);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Copies a datagram into quiche's send queue.
  ///
  /// @return 0 or more on success, [#DONE] if the queue is full, [#BUFFER_TOO_SHORT], or another
  ///   negative error code
  public static int sendDatagram(long connection, long address, int length) {
    try {
      return (int) DATAGRAM_SEND.invokeExact(connection, address, length);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Writes to a stream, opening it if necessary.
  ///
  /// @param fin whether these are the last bytes of the stream
  /// @return the number of bytes accepted, or a negative error code
  public static int send(long connection, long stream, long address, int length, boolean fin) {
    try {
      return (int) STREAM_SEND.invokeExact(connection, stream, address, length, fin);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Opens a non-incremental stream: quiche sends all of its data before that of later streams.
  ///
  /// @return 0, or a negative error code
  public static int openSequential(long connection, long stream) {
    try {
      return (int) STREAM_PRIORITY.invokeExact(connection, stream, DEFAULT_URGENCY, false);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Reads from a stream.
  ///
  /// @param finFlagAddress the address of a byte that receives the FIN flag
  /// @param resetCodeAddress the address of 8 bytes that receive the error code of a reset
  /// @return the number of bytes read, or a negative error code
  public static int receive(
      long connection,
      long stream,
      long address,
      int capacity,
      long finFlagAddress,
      long resetCodeAddress) {
    try {
      return (int)
          STREAM_RECEIVE.invokeExact(
              connection, stream, address, capacity, finFlagAddress, resetCodeAddress);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Aborts one direction of a stream with an application error code.
  ///
  /// @param direction [#SHUTDOWN_READ] or [#SHUTDOWN_WRITE]
  /// @return 0, or a negative error code
  public static int shutdown(long connection, long stream, int direction, long code) {
    try {
      return (int) STREAM_SHUTDOWN.invokeExact(connection, stream, direction, code);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns how many bytes can be written to a stream now, or a negative error code:
  /// [#INVALID_STREAM_STATE] once the stream is fully acknowledged and freed, and [#STREAM_STOPPED]
  /// after the peer has sent STOP_SENDING.
  public static long capacity(long connection, long stream) {
    try {
      return (long) STREAM_CAPACITY.invokeExact(connection, stream);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns how many more unidirectional streams the peer allows.
  public static long streamsLeft(long connection) {
    try {
      return (long) UNI_STREAMS_LEFT.invokeExact(connection);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns how many more bidirectional streams the peer allows.
  public static long bidirectionalStreamsLeft(long connection) {
    try {
      return (long) BIDI_STREAMS_LEFT.invokeExact(connection);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Returns a native iterator over the readable streams, or -1 if quiche created none. The caller
  /// must release it with [#free].
  public static long readable(long connection) {
    try {
      return (long) READABLE.invokeExact(connection);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Fills `streams` with the iterator's next stream IDs, and returns their number.
  public static int next(long iterator, long[] streams) {
    try {
      return (int) ITERATOR_NEXT.invokeExact(iterator, streams);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Frees an iterator that [#readable] returned.
  public static void free(long iterator) {
    try {
      ITERATOR_FREE.invokeExact(iterator);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }
}
