package org.vexor.masque.http3;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http3.DefaultHttp3GoAwayFrame;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3ServerConnectionHandler;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.masque.datagram.DatagramRegistry;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.quic.Application;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.StreamKind;
import org.vexor.quic.liveness.SilenceTimes;
import org.vexor.quic.message.AbandonedStream;

/// An HTTP/3 connection, on either the client or the server side. Confined to its event loop unless
/// noted.
public final class Http3Connection {
  /// H3_SETTINGS_ERROR (RFC 9114 §8.1).
  static final int SETTINGS_ERROR = 0x109;

  /// H3_FRAME_ERROR (RFC 9114 §8.1).
  static final int FRAME_ERROR = 0x106;

  /// H3_DATAGRAM_ERROR (RFC 9297 §5.2).
  static final int DATAGRAM_ERROR = 0x33;

  /// H3_NO_ERROR (RFC 9114 §8.1).
  public static final int NO_ERROR = 0x100;

  /// A reserved HTTP/3 frame type (RFC 9114 §7.2.8), which [#ping] sends because Netty cannot send
  /// a QUIC PING. The peer ignores the frame, but must acknowledge its packet. Reserved types have
  /// the form `0x1f * N + 0x21`. This one is 0x40 (N = 1), because Netty refuses to write lower
  /// types.
  private static final long RESERVED_FRAME_TYPE = 0x1f + 0x21;

  /// The size of an empty frame of the reserved type: two bytes for the type and one for the
  /// length.
  private static final int RESERVED_FRAME_BYTES = 3;

  /// A reserved stream type (RFC 9114 §6.2.3), encoded as a two-byte varint. The peer must discard
  /// streams of this type, so they can carry MTU probes.
  private static final byte[] RESERVED_STREAM_TYPE = {0x40, 0x21};

  private final QuicConnection quic;
  private final Http3Options options;
  private final DatagramRegistry registry;
  private final CompletableFuture<PeerSettings> settings = new CompletableFuture<>();
  private final CompletableFuture<Long> goAway = new CompletableFuture<>();
  private final LongObjectMap<Http3Stream> streams = new LongObjectHashMap<>();
  private final StreamReaper reaper;
  private final AtomicLong pacedBytes = new AtomicLong();
  private volatile boolean datagramsNegotiated;

  /// On a server, the next request stream ID after the highest one seen so far; these IDs increase
  /// in steps of 4. GOAWAY carries this ID as the first that will not be processed.
  private long nextRequestStreamId;

  private volatile int openStreams;

  private Http3Connection(QuicConnection quic, Http3Options options) {
    this.quic = quic;
    this.options = options;
    this.reaper = new StreamReaper(quic);
    this.registry = new DatagramRegistry(options.early(), System::nanoTime);
  }

  private static Http3Connection of(QuicConnection quic, Http3Options options) {
    var connection = new Http3Connection(quic, options);
    var _ = quic.closed().thenAccept(_ -> connection.onClosed());
    return connection;
  }

  /// Returns the HTTP/3 client application to use in a [org.vexor.quic.ConnectRequest].
  ///
  /// @param onConnection called with each new connection, before the connection's handshake
  public static Application client(Http3Options options, Consumer<Http3Connection> onConnection) {
    return new Application.Handlers(
        (quic, channel) -> {
          Http3Connection connection = of(quic, options);
          channel
              .pipeline()
              .addLast(
                  new Http3ClientConnectionHandler(
                      new ControlStreamHandler(connection),
                      null,
                      null,
                      connection.localSettings(),
                      true),
                  connection.datagramHandler());
          onConnection.accept(connection);
        });
  }

  /// Returns the HTTP/3 server application to use in a [org.vexor.quic.QuicServer].
  ///
  /// @param handlerFactory called with each new connection, before the connection's handshake, to
  ///   create its request handler
  public static Application server(
      Http3Options options, Function<Http3Connection, RequestHandler> handlerFactory) {
    return new Application.Handlers(
        (quic, channel) -> {
          Http3Connection connection = of(quic, options);
          RequestHandler handler = handlerFactory.apply(connection);
          channel
              .pipeline()
              .addLast(
                  new Http3ServerConnectionHandler(
                      connection.requestStreamInitializer(handler),
                      new ControlStreamHandler(connection),
                      null,
                      connection.localSettings(),
                      true),
                  connection.datagramHandler());
        });
  }

  private DatagramHandler datagramHandler() {
    var handler = new DatagramHandler(this, registry);
    quic.onDatagrams(handler);
    return handler;
  }

  private DefaultHttp3SettingsFrame localSettings() {
    return new DefaultHttp3SettingsFrame(
        new Http3Settings()
            .qpackMaxTableCapacity(0)
            .qpackBlockedStreams(0)
            .maxFieldSectionSize(options.maxHeaderBytes())
            .enableConnectProtocol(options.extendedConnect())
            .enableH3Datagram(options.datagrams()));
  }

  private ChannelHandler requestStreamInitializer(RequestHandler handler) {
    return new ChannelInitializer<QuicStreamChannel>() {
      @Override
      protected void initChannel(QuicStreamChannel channel) {
        nextRequestStreamId = Math.max(nextRequestStreamId, channel.streamId() + 4);
        var stream = new Http3Stream(Http3Connection.this, channel);
        channel
            .pipeline()
            .addFirst(new TruncationDetector(Http3Connection.this))
            .addLast(new ServerStreamHandler(Http3Connection.this, stream, handler));
      }
    };
  }

  /// Sends a request. It is deferred until the peer's SETTINGS have arrived, because they say
  /// whether Extended CONNECT is supported. Thread-safe.
  public void request(RequestHead head, ResponseHandler handler) {
    var _ =
        settings.whenCompleteAsync(
            (peerSettings, failure) -> {
              if (failure != null || !quic.isOpen()) {
                fail(handler, RequestFailure.Kind.CONNECTION, "the connection is closed");
              } else if (head.protocol().isPresent() && !peerSettings.extendedConnect()) {
                fail(
                    handler,
                    RequestFailure.Kind.UNSUPPORTED,
                    "the proxy's SETTINGS do not offer Extended CONNECT (0x08)");
              } else if (goAway.isDone()) {
                fail(
                    handler,
                    RequestFailure.Kind.CONNECTION,
                    "the proxy accepts no new requests (GOAWAY)");
              } else if (!quic.mayOpenStream(StreamKind.BIDIRECTIONAL)) {
                fail(handler, RequestFailure.Kind.NO_STREAM, "the proxy's stream limit is reached");
              } else {
                open(head, handler);
              }
            },
            quic.channel().eventLoop());
  }

  private static void fail(ResponseHandler handler, RequestFailure.Kind kind, String reason) {
    handler.failed(new RequestFailure(kind, 0, reason));
  }

  private void open(RequestHead head, ResponseHandler handler) {
    var initializer =
        new ChannelInitializer<QuicStreamChannel>() {
          @Override
          protected void initChannel(QuicStreamChannel channel) {
            var stream = new Http3Stream(Http3Connection.this, channel);
            channel
                .pipeline()
                .addFirst(new TruncationDetector(Http3Connection.this))
                .addLast(new ClientStreamHandler(Http3Connection.this, stream, head, handler));
          }
        };
    Http3.newRequestStream(quic.channel(), initializer)
        .addListener(
            (Future<QuicStreamChannel> future) -> {
              if (!future.isSuccess()) {
                boolean open = quic.isOpen();
                fail(
                    handler,
                    open ? RequestFailure.Kind.NO_STREAM : RequestFailure.Kind.CONNECTION,
                    open ? "the proxy's stream limit is reached" : "the connection is closed");
              }
            });
  }

  void settingsReceived(PeerSettings peerSettings) {
    datagramsNegotiated = options.datagrams() && peerSettings.datagrams();
    quic.enableWindowFiller();
    settings.complete(peerSettings);
  }

  /// Handles the peer's GOAWAY by failing the pending requests whose stream ID is `id` or higher.
  void goAwayReceived(long id) {
    goAway.complete(id);
    for (Http3Stream stream : List.copyOf(streams.values())) {
      if (stream.id() >= id) {
        stream.onGoAway();
      }
    }
  }

  /// Returns a stage that completes with the peer's SETTINGS, or fails if the connection closes
  /// before they arrive. Thread-safe.
  public CompletionStage<PeerSettings> settings() {
    return settings.minimalCompletionStage();
  }

  /// Returns a stage that completes when the peer sends GOAWAY, with the first stream ID that the
  /// peer will not process. Thread-safe.
  public CompletionStage<Long> goAway() {
    return goAway.minimalCompletionStage();
  }

  /// Sends GOAWAY, so that the client opens no further requests (RFC 9114 §5.2). For servers only.
  /// Thread-safe.
  public void refuseFurtherRequests() {
    quic.channel()
        .eventLoop()
        .execute(
            () -> {
              QuicStreamChannel controlStream = Http3.getLocalControlStream(quic.channel());
              if (controlStream != null) {
                controlStream
                    .writeAndFlush(new DefaultHttp3GoAwayFrame(nextRequestStreamId))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
              }
            });
  }

  /// Sends a packet that the peer must acknowledge, as a keep-alive or liveness probe. Thread-safe.
  public void ping() {
    boolean _ =
        quic.execute(
            () -> {
              QuicStreamChannel controlStream = Http3.getLocalControlStream(quic.channel());
              if (controlStream == null || !controlStream.isActive()) {
                return;
              }
              if (quic.hasSendCapacity(controlStream, RESERVED_FRAME_BYTES)) {
                var _ =
                    controlStream.writeAndFlush(
                        new DefaultHttp3UnknownFrame(RESERVED_FRAME_TYPE, Unpooled.EMPTY_BUFFER));
              } else {
                // The control stream has no flow control credit, for example because the peer has
                // stopped reading. Open and reset a new stream instead, which sends no data and so
                // needs no credit.
                AbandonedStream.send(quic.channel());
              }
            });
  }

  /// Starts liveness monitoring ([QuicConnection#watchSilence]) and MTU black hole detection, once
  /// the peer's SETTINGS have arrived. Thread-safe.
  public void watchSilence(SilenceTimes times) {
    var _ =
        settings.thenAccept(
            _ -> {
              quic.watchSilence(times, this::ping);
              quic.watchPath(RESERVED_STREAM_TYPE);
            });
  }

  /// Returns whether HTTP Datagrams can be used. Both sides must enable them in their SETTINGS, and
  /// the peer's transport parameters must allow QUIC DATAGRAM frames.
  public boolean hasDatagrams() {
    return datagramsNegotiated && quic.maxDatagramBytes() > 0;
  }

  /// The underlying QUIC connection.
  public QuicConnection quic() {
    return quic;
  }

  /// Returns the registry that dispatches this connection's datagrams. Outside the event loop, only
  /// its counters may be read.
  public DatagramRegistry registry() {
    return registry;
  }

  /// Closes the connection with H3_NO_ERROR. Thread-safe.
  public void close() {
    quic.close(NO_ERROR, "");
  }

  void streamOpened(Http3Stream stream) {
    streams.put(stream.id(), stream);
    openStreams = streams.size();
    reaper.reap();
  }

  void streamClosed(Http3Stream stream) {
    streams.remove(stream.id());
    openStreams = streams.size();
    registry.finish(stream.quarterId());
  }

  void addPacedBytes(long bytes) {
    pacedBytes.addAndGet(bytes);
  }

  /// Whether stream data waits for the link's stated capacity. Thread-safe.
  public boolean hasPacedOutput() {
    return pacedBytes.get() > 0;
  }

  StreamReaper reaper() {
    return reaper;
  }

  /// The number of open request streams. Thread-safe.
  public int openStreams() {
    return openStreams;
  }

  /// Notifies all open streams that the maximum datagram size may have changed.
  void maxDatagramChanged() {
    for (Http3Stream stream : List.copyOf(streams.values())) {
      stream.maxDatagramChanged();
    }
  }

  private void onClosed() {
    if (!settings.isDone()) {
      settings.completeExceptionally(
          new IllegalStateException("the connection closed before the peer sent SETTINGS"));
    }
    registry.close();
  }
}
