package org.vexor.masque.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.capsule.Varint;
import org.vexor.masque.datagram.DatagramHeader;
import org.vexor.masque.datagram.DatagramReceiver;
import org.vexor.masque.http.HeaderSections;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// An HTTP/3 request stream, on either the client or the server side.
final class Http3Stream implements ServerStream {
  /// The size of an empty DATA frame, which consists of type 0 and length 0 (RFC 9114 §7.2.1).
  private static final int EMPTY_DATA_FRAME_BYTES = 2;

  private final Http3Connection connection;
  private final QuicStreamChannel channel;

  /// The quarter stream ID, which is the stream ID divided by four. It identifies this stream in
  /// HTTP Datagrams (RFC 9297 §2.1).
  private final long quarterId;

  private final int quarterIdBytes;

  /// The encoded datagram header for UDP payloads: the quarter stream ID and context ID 0.
  private final byte[] udpPrefix;

  /// Present if the link's capacity is stated.
  private final Optional<PacedOutput> pacedOutput;

  /// Whether the FIN waits for the paced output.
  private boolean isFinPending;

  private Optional<StreamListener> listener = Optional.empty();
  private boolean isOutputOpen = true;
  private boolean isInputOpen = true;
  private boolean responded;
  private boolean awaitsDatagramWritable;
  private final Runnable onDatagramWritable = this::onDatagramWritable;

  /// Whether the [StreamReaper] has taken over closing the channel.
  private boolean isHandedToReaper;

  Http3Stream(Http3Connection connection, QuicStreamChannel channel) {
    this.connection = connection;
    this.channel = channel;
    this.quarterId = DatagramHeader.quarterId(channel.streamId());
    this.quarterIdBytes = Varint.length(quarterId);
    this.udpPrefix = DatagramHeader.bytes(quarterId, DatagramHeader.UDP_PAYLOAD);
    this.pacedOutput =
        connection.quic().hasLinkCapacity()
            ? Optional.of(new PacedOutput(connection, channel, this::onPacedOutputDrained))
            : Optional.empty();
  }

  long id() {
    return channel.streamId();
  }

  long quarterId() {
    return quarterId;
  }

  void listener(StreamListener newListener) {
    listener = Optional.of(newListener);
  }

  Optional<StreamListener> listener() {
    return listener;
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_3;
  }

  @Override
  public EventLoop eventLoop() {
    return channel.eventLoop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return channel.alloc();
  }

  @Override
  public void respond(ResponseHead head, boolean last) {
    if (responded) {
      throw new IllegalStateException("the response on stream " + id() + " was already sent");
    }
    responded = true;
    var _ =
        channel.write(
            new DefaultHttp3HeadersFrame(HeaderSections.put(head, new DefaultHttp3Headers())),
            channel.voidPromise());
    if (last) {
      finish();
    } else {
      channel.flush();
    }
  }

  @Override
  public void write(ByteBuf bytes) {
    if (isOutputOpen && pacedOutput.isPresent()) {
      pacedOutput.get().write(bytes);
    } else if (isOutputOpen) {
      // Netty's codec ignores the reader index and sends from index 0, so slice off any bytes that
      // were already read.
      ByteBuf readableSlice = bytes.readerIndex() == 0 ? bytes : bytes.slice();
      connection.quic().deferSend();
      var _ = channel.write(new DefaultHttp3DataFrame(readableSlice), channel.voidPromise());
    } else {
      bytes.release();
    }
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public boolean isWritable() {
    return isOutputOpen
        && channel.isWritable()
        && pacedOutput.map(PacedOutput::isWritable).orElse(true);
  }

  private void onPacedOutputDrained() {
    if (isFinPending) {
      isFinPending = false;
      sendFin();
    } else if (isWritable()) {
      listener.ifPresent(StreamListener::writable);
    }
  }

  private boolean hasPacedOutput() {
    return pacedOutput.isPresent() && !pacedOutput.get().isEmpty();
  }

  @Override
  public void setReading(boolean reading) {
    channel.config().setAutoRead(reading);
  }

  @Override
  public void finish() {
    if (isOutputOpen) {
      isOutputOpen = false;
      if (hasPacedOutput()) {
        isFinPending = true;
      } else {
        sendFin();
      }
    }
  }

  /// The FIN is sent in a way that avoids three problems. It is sent in a separate task, because
  /// Netty 4.2.18 sometimes loses a FIN that is written while Netty reads the peer's FIN. It is
  /// sent with a write, because a shutdown call would overtake queued data. It accompanies an empty
  /// DATA frame, because the peer misses about one in a few hundred FINs that carry no data.
  private void sendFin() {
    channel.eventLoop().execute(this::writeFin);
  }

  private void writeFin() {
    ChannelHandlerContext firstContext = channel.pipeline().firstContext();
    if (firstContext != null) {
      ByteBuf last = channel.alloc().directBuffer(EMPTY_DATA_FRAME_BYTES).writeShort(0);
      var _ = firstContext.writeAndFlush(new DefaultQuicStreamFrame(last, true));
    }
    reapIfClosed();
  }

  @Override
  public void abort(StreamError error) {
    if (channel.isOpen() && (isOutputOpen || isInputOpen)) {
      isOutputOpen = false;
      onInputClosed();
      isFinPending = false;
      pacedOutput.ifPresent(PacedOutput::discard);
      var _ = channel.shutdown(error.http3(), channel.newPromise());
      channel.eventLoop().execute(this::reapIfClosed);
    }
  }

  @Override
  public void stopReceiving(StreamError error) {
    if (channel.isOpen() && isInputOpen) {
      onInputClosed();
      var _ = channel.shutdownInput(error.http3());
    }
  }

  /// Marks the receiving direction as closed.
  void onInputClosed() {
    if (isInputOpen) {
      isInputOpen = false;
      connection.registry().finish(quarterId);
      // Run in a separate task, so that the channel is not closed in the middle of a read.
      channel.eventLoop().execute(this::reapIfClosed);
      channel.eventLoop().execute(this::scheduleStopCheck);
    }
  }

  /// If the peer sends STOP_SENDING after its FIN, quiche can free the stream before Netty notices.
  private void scheduleStopCheck() {
    if (isOutputOpen && channel.isOpen()) {
      var _ = channel.eventLoop().schedule(this::checkStopped, 1, TimeUnit.SECONDS);
    }
  }

  private void checkStopped() {
    if (isOutputOpen && channel.isOpen() && connection.quic().closeIfFreed(channel)) {
      listener.ifPresent(StreamListener::stopped);
    } else {
      scheduleStopCheck();
    }
  }

  /// Hands the channel to the [StreamReaper] for closing, once both directions are closed.
  private void reapIfClosed() {
    if (!isOutputOpen && !isFinPending && !isInputOpen && !isHandedToReaper) {
      isHandedToReaper = true;
      connection.reaper().add(channel);
    }
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public boolean hasDatagrams() {
    return connection.hasDatagrams();
  }

  @Override
  public int maxDatagramBytes() {
    return connection.hasDatagrams()
        ? Math.max(0, connection.quic().maxDatagramBytes() - quarterIdBytes)
        : 0;
  }

  @Override
  public boolean holdsDatagram(int bytes) {
    return connection.hasDatagrams()
        && connection.quic().wouldDeferDatagram(quarterIdBytes + bytes);
  }

  @Override
  public void acceptDatagrams(DatagramReceiver receiver) {
    if (isInputOpen) {
      connection.registry().open(quarterId, receiver);
    }
  }

  @Override
  public void refuseDatagrams() {
    if (isInputOpen) {
      connection.registry().refuse(quarterId, () -> abort(StreamError.DATAGRAM));
    }
  }

  @Override
  public boolean isDatagramWritable() {
    if (!awaitsDatagramWritable) {
      awaitsDatagramWritable = !connection.quic().isDatagramWritableOrNotify(onDatagramWritable);
    }
    return !awaitsDatagramWritable;
  }

  private void onDatagramWritable() {
    awaitsDatagramWritable = false;
    listener.ifPresent(StreamListener::writable);
  }

  @Override
  public boolean sendDatagram(long contextId, ByteBuf payload) {
    byte[] prefix =
        contextId == DatagramHeader.UDP_PAYLOAD
            ? udpPrefix
            : DatagramHeader.bytes(quarterId, contextId);
    return isOutputOpen && connection.quic().sendDatagram(prefix, payload);
  }

  /// Fails the client's pending request on this stream, because the peer's GOAWAY indicates that
  /// the request will not be processed. Does nothing on a server.
  void onGoAway() {
    ClientStreamHandler clientHandler = channel.pipeline().get(ClientStreamHandler.class);
    if (clientHandler != null) {
      clientHandler.onGoAway();
    }
  }

  void maxDatagramChanged() {
    listener.ifPresent(StreamListener::maxDatagramChanged);
  }
}
