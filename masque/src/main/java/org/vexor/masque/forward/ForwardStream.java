package org.vexor.masque.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.function.IntConsumer;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Forwards a plain HTTP request for an `http` URL to an origin server over a TCP tunnel. Confined
/// to the event loop of the client's stream.
///
/// The tunnel is given this object in place of the client's stream. This object passes the request
/// to the tunnel, encoded as HTTP/1.1. It parses the bytes that the tunnel writes as the origin
/// server's response, and sends that response to the client.
public final class ForwardStream implements ServerStream {
  private final ServerStream client;
  private final RequestHead head;
  private final String proxyName;
  private final String via;
  private final IntConsumer onStatus;
  private final OriginResponse response;

  /// The tunnel to the origin server; a no-op listener until [#begin] is called.
  private StreamListener tunnel = NoopStreamListener.STREAM;

  private boolean isRequestComplete;
  private boolean isResponseStarted;

  /// Whether the exchange has completed or failed, so that further request data is ignored.
  private boolean isDone;

  /// Creates an adapter for one request.
  ///
  /// @param client the client's request stream
  /// @param head a request that has passed the checks of [OriginHead#validationError]
  /// @param proxyName the proxy's name in `Proxy-Status`
  /// @param via the proxy's entry in the `Via` field; empty for none
  /// @param onStatus receives the response's status code
  public ForwardStream(
      ServerStream client, RequestHead head, String proxyName, String via, IntConsumer onStatus) {
    this.client = client;
    this.head = head;
    this.proxyName = proxyName;
    this.via = via;
    this.onStatus = onStatus;
    this.response = new OriginResponse(head.method().equals("HEAD"), new ResponseForwarder());
  }

  /// Starts writing the request to a tunnel.
  ///
  /// @param newTunnel a tunnel that was created with this stream
  /// @return the listener for the client's stream
  public StreamListener begin(StreamListener newTunnel) {
    tunnel = newTunnel;
    var request = new OriginRequest(head, via, newTunnel);
    request.begin();
    return new RequestForwarder(request);
  }

  @Override
  public void respond(ResponseHead responseHead, boolean last) {
    if (last) {
      isResponseStarted = true;
      isDone = true;
      client.respond(responseHead, true);
    }
    // Only a refusal (`last` is true) is passed on. If the tunnel opens, the client expects the
    // origin server's response instead of the tunnel's.
  }

  /// Receives bytes from the origin server.
  @Override
  public void write(ByteBuf bytes) {
    response.read(bytes);
  }

  @Override
  public void finish() {
    response.end();
  }

  @Override
  public void abort(StreamError error) {
    if (!isDone && error == StreamError.CONNECT) {
      onOriginFailure("the connection to the origin server failed");
    } else if (!isDone) {
      isDone = true;
      client.abort(error);
    }
  }

  @Override
  public void stopReceiving(StreamError error) {
    // Ignored: the client's stream ends when the response is complete or fails.
  }

  private void onOriginFailure(String reason) {
    isDone = true;
    if (isResponseStarted) {
      client.flush();
      client.abort(StreamError.CONNECT);
    } else {
      sendErrorResponse(ProxyError.CONNECTION_TERMINATED, reason);
    }
  }

  private void sendErrorResponse(ProxyError error, String reason) {
    isResponseStarted = true;
    onStatus.accept(error.status());
    client.respond(
        new ResponseHead(
            error.status(),
            FieldLines.EMPTY
                .with(ProxyStatus.NAME, ProxyStatus.failure(proxyName, error, reason).format())
                .with("content-length", "0")),
        true);
  }

  /// Notifies the tunnel that both directions are finished. The notification runs as a separate
  /// task, because this method is called from within a call by the tunnel, which is not reentrant.
  private void endTunnel() {
    client
        .eventLoop()
        .execute(
            () -> {
              tunnel.stopped();
              tunnel.finished();
            });
  }

  /// Sends the origin server's decoded response to the client.
  private final class ResponseForwarder implements OriginResponse.Reader {
    @Override
    public void interim(ResponseHead responseHead) {
      client.interim(responseHead);
    }

    @Override
    public void head(ResponseHead responseHead) {
      isResponseStarted = true;
      onStatus.accept(responseHead.status());
      client.respond(
          new ResponseHead(responseHead.status(), OriginHead.withVia(responseHead.fields(), via)),
          false);
    }

    @Override
    public void body(ByteBuf bytes) {
      client.write(bytes);
    }

    @Override
    public void complete() {
      isDone = true;
      endTunnel();
      client.finish();
      if (!isRequestComplete) {
        client.stopReceiving(StreamError.NONE);
      }
    }

    @Override
    public void malformed() {
      ForwardStream.this.onOriginFailure("the origin server's response is malformed or truncated");
      endTunnel();
    }
  }

  /// Passes the request body and the events of the client's stream on to the tunnel.
  private final class RequestForwarder implements StreamListener {
    private final OriginRequest request;

    private RequestForwarder(OriginRequest request) {
      this.request = request;
    }

    @Override
    public void data(ByteBuf bytes) {
      if (!isDone && !request.data(bytes)) {
        malformed();
      }
    }

    @Override
    public void dataRead() {
      tunnel.dataRead();
    }

    @Override
    public void finished() {
      if (isDone) {
        return;
      }
      isRequestComplete = request.finish();
      if (isRequestComplete) {
        tunnel.dataRead();
      } else {
        malformed();
      }
    }

    private void malformed() {
      isDone = true;
      if (isResponseStarted) {
        client.abort(StreamError.MESSAGE);
      } else {
        sendErrorResponse(
            ProxyError.HTTP_REQUEST_ERROR,
            "the request body does not match its declared length or encoding");
      }
      tunnel.aborted(StreamError.MESSAGE.http3());
    }

    @Override
    public void aborted(long code) {
      if (!isDone && code == StreamError.MESSAGE.http3()) {
        malformed();
      } else {
        tunnel.aborted(code);
      }
    }

    @Override
    public void stopped() {
      tunnel.aborted(StreamError.CANCELLED.http3());
    }

    @Override
    public void writable() {
      tunnel.writable();
    }

    @Override
    public void closed() {
      isDone = true;
      response.close();
      tunnel.closed();
    }
  }

  @Override
  public HttpVersion version() {
    return client.version();
  }

  @Override
  public EventLoop eventLoop() {
    return client.eventLoop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return client.allocator();
  }

  @Override
  public void flush() {
    client.flush();
  }

  @Override
  public boolean isWritable() {
    return client.isWritable();
  }

  @Override
  public void setReading(boolean reading) {
    client.setReading(reading || isDone);
  }

  @Override
  public boolean isOpen() {
    return client.isOpen();
  }
}
