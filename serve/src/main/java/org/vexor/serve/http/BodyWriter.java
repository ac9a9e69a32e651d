package org.vexor.serve.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.vexor.solana.http.BodySource;
import org.vexor.solana.http.Futures;

/// Writes one streamed response on its connection's event loop. Only one chunk is in flight at a
/// time, so a slow client applies backpressure to the source.
final class BodyWriter {
  private static final System.Logger LOG = System.getLogger(BodyWriter.class.getName());
  private static final int MIN_CHUNK_BYTES = 32 << 10;
  private static final int MAX_CHUNK_BYTES = 256 << 10;

  private final Channel channel;
  private final BufferBudget.Account account;
  private final HttpLimits limits;
  private final Refusals refusals;
  private final BodySource source;
  private final int chunkBytes;
  private final CompletableFuture<Boolean> isComplete = new CompletableFuture<>();

  BodyWriter(
      Channel channel,
      BufferBudget.Account account,
      HttpLimits limits,
      Refusals refusals,
      BodySource source) {
    this.channel = channel;
    this.account = account;
    this.limits = limits;
    this.refusals = refusals;
    this.source = source;
    // A written chunk may still count towards the limit when the next is queued.
    chunkBytes = Math.clamp(limits.totalBufferBytes() / 256, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
  }

  /// Writes the head, `start` and the source, and closes the source. Thread-safe.
  ///
  /// @return whether the whole response was written
  CompletableFuture<Boolean> send(HttpResponse head, byte[] start) {
    ByteBuf first = Unpooled.wrappedBuffer(start);
    onLoop(
        first,
        () -> {
          var _ = channel.write(head);
          write(first);
        });
    return isComplete.whenComplete((_, _) -> source.close());
  }

  private void onLoop(ByteBuf part, Runnable task) {
    if (!Futures.runOn(channel.eventLoop(), task)) {
      abort(part);
    }
  }

  private void abort(ByteBuf part) {
    part.release();
    boolean _ = isComplete.complete(false);
  }

  private void write(ByteBuf part) {
    if (!part.isReadable()) {
      part.release();
      var _ = source.next().whenComplete(this::onPart);
      return;
    }
    ByteBuf chunk = part.readSlice(Math.min(chunkBytes, part.readableBytes()));
    var _ =
        writeInTime(chunk.readableBytes(), () -> new DefaultHttpContent(chunk.retain()))
            .addListener(
                written -> {
                  if (written.isSuccess()) {
                    write(part);
                  } else {
                    abort(part);
                  }
                });
  }

  private void onPart(ByteBuf part, Throwable failure) {
    if (failure != null) {
      LOG.log(
          System.Logger.Level.WARNING,
          "aborted a streamed response: " + Futures.cause(failure).getMessage());
      abort(Unpooled.EMPTY_BUFFER);
    } else {
      onLoop(part, part.isReadable() ? () -> write(part) : this::writeEnd);
    }
  }

  private void writeEnd() {
    var _ =
        writeInTime(0, () -> LastHttpContent.EMPTY_LAST_CONTENT)
            .addListener(written -> isComplete.complete(written.isSuccess()));
  }

  /// Closes the connection if the write times out.
  private ChannelFuture writeInTime(int size, Supplier<Object> message) {
    ChannelFuture written = account.write(size, message);
    if (written.isDone()) {
      return written;
    }
    Runnable disconnect =
        () ->
            refusals.disconnect(
                channel,
                Refusals.Limit.WRITE_TIMEOUT,
                "it has not read its response for " + limits.writeTimeout().toSeconds() + " s");
    var timer =
        channel
            .eventLoop()
            .schedule(disconnect, limits.writeTimeout().toNanos(), TimeUnit.NANOSECONDS);
    return written.addListener(_ -> timer.cancel(false));
  }
}
