package org.vexor.quic.quiche;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicHeaderParser.QuicHeaderProcessor;
import io.netty.handler.codec.quic.QuicPacketType;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BiPredicate;

/// Calls private members of Netty's QUIC codec that have no public equivalent. Event loop only.
public final class CodecCalls {
  private static final MethodHandle READ_COMPLETE_QUEUE;
  private static final MethodHandle STREAM_CLOSED;
  private static final VarHandle HEADER_PROCESSOR;

  static {
    try {
      Class<?> codec = Bindings.type("QuicheQuicCodec");
      Class<?> channel = Bindings.type("QuicheQuicChannel");
      Lookup lookup = MethodHandles.privateLookupIn(codec, MethodHandles.lookup());
      READ_COMPLETE_QUEUE =
          lookup
              .findGetter(codec, "needsFireChannelReadComplete", Queue.class)
              .asType(MethodType.methodType(Queue.class, ChannelHandler.class));
      STREAM_CLOSED =
          lookup
              .findVirtual(channel, "streamClosed", MethodType.methodType(void.class, long.class))
              .asType(MethodType.methodType(void.class, QuicChannel.class, long.class));
      HEADER_PROCESSOR = lookup.findVarHandle(codec, "parserCallback", QuicHeaderProcessor.class);
    } catch (ReflectiveOperationException e) {
      throw Bindings.missing(e);
    }
  }

  private CodecCalls() {}

  /// Returns the codec's queue of the connections that have received packets since its last
  /// `channelReadComplete` event.
  @SuppressWarnings("unchecked")
  public static Queue<Object> touched(ChannelHandler codec) {
    try {
      return (Queue<Object>) (Queue) READ_COMPLETE_QUEUE.invokeExact(codec);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Removes a closed stream from the channel's table of streams.
  public static void forgetStream(QuicChannel channel, long stream) {
    try {
      STREAM_CLOSED.invokeExact(channel, stream);
    } catch (Throwable e) {
      throw Bindings.unexpected(e);
    }
  }

  /// Makes a server codec process certain Initial packets as if they had no token. Netty's token
  /// handler cannot do this: it can only drop such a packet or treat it as the response to a Retry.
  ///
  /// @param codec a server codec that has already been added to its pipeline
  /// @param shouldIgnore takes a packet's token and sender, and returns whether to ignore the token
  public static void ignoreTokens(
      ChannelHandler codec, BiPredicate<ByteBuf, InetSocketAddress> shouldIgnore) {
    var next = Objects.requireNonNull((QuicHeaderProcessor) HEADER_PROCESSOR.get(codec));
    QuicHeaderProcessor filter =
        (sender, recipient, packet, type, version, scid, dcid, token) -> {
          boolean ignore =
              type == QuicPacketType.INITIAL
                  && token.isReadable()
                  && shouldIgnore.test(token, sender);
          next.process(
              sender,
              recipient,
              packet,
              type,
              version,
              scid,
              dcid,
              ignore ? Unpooled.EMPTY_BUFFER : token);
        };
    HEADER_PROCESSOR.set(codec, filter);
  }
}
