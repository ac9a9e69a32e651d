package org.vexor.masque.page;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.function.IntConsumer;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.Unheard;

/// Adapts a forwarded HTTP request to a TCP tunnel. The tunnel sees a client that sends one
/// HTTP/1.1 request through it, and what it writes back is parsed as the response. Confined to the
/// stream's event loop.
public final class PageStream implements ServerStream {
  private final ServerStream client;
  private final RequestHead head;
  private final String proxy;
  private final String via;
  private final IntConsumer status;
  private final OriginAnswer answer;
  private StreamListener tunnel = Unheard.STREAM;
  private boolean uploaded;
  private boolean answered;
  private boolean over;

  /// @param client the stream of the request
  /// @param head without an [OriginHead#obstacle]
  /// @param proxy the proxy's name in `Proxy-Status`
  /// @param via its entry in the `Via` field; empty for none
  /// @param status receives the response's status code
  public PageStream(
      ServerStream client, RequestHead head, String proxy, String via, IntConsumer status) {
    this.client = client;
    this.head = head;
    this.proxy = proxy;
    this.via = via;
    this.status = status;
    this.answer = new OriginAnswer(head.method().equals("HEAD"), new Answer());
  }

  /// Starts writing the request to a tunnel.
  ///
  /// @param newTunnel a tunnel that was created with this stream
  /// @return the listener for the client's stream
  public StreamListener begin(StreamListener newTunnel) {
    tunnel = newTunnel;
    var request = new OriginRequest(head, via, newTunnel);
    request.begin();
    return new Upload(request);
  }

  @Override
  public void respond(ResponseHead said, boolean last) {
    if (last) {
      answered = true;
      over = true;
      client.respond(said, true);
    }
    // A granted tunnel is not reported to the client, who awaits the origin's response.
  }

  /// Receives bytes from the origin server.
  @Override
  public void write(ByteBuf bytes) {
    answer.read(bytes);
  }

  @Override
  public void finish() {
    answer.end();
  }

  @Override
  public void abort(StreamError error) {
    if (!over && error == StreamError.CONNECT) {
      broken("the connection to the origin server failed");
    } else if (!over) {
      over = true;
      client.abort(error);
    }
  }

  @Override
  public void stopReceiving(StreamError error) {
    // The end of the response determines how the client's stream ends.
  }

  private void broken(String why) {
    over = true;
    if (answered) {
      client.abort(StreamError.CONNECT);
    } else {
      refuse(ProxyError.CONNECTION_TERMINATED, why);
    }
  }

  private void refuse(ProxyError error, String why) {
    answered = true;
    status.accept(error.status());
    ProxyStatus said = ProxyStatus.failure(proxy, error, why);
    client.respond(
        new ResponseHead(
            error.status(),
            FieldLines.EMPTY.with(ProxyStatus.NAME, said.format()).with("content-length", "0")),
        true);
  }

  /// Deferred, because the tunnel is not reentrant.
  private void endTunnel() {
    client
        .eventLoop()
        .execute(
            () -> {
              tunnel.stopped();
              tunnel.finished();
            });
  }

  private final class Answer implements OriginAnswer.Reader {
    @Override
    public void interim(ResponseHead said) {
      client.interim(said);
    }

    @Override
    public void head(ResponseHead said) {
      answered = true;
      status.accept(said.status());
      client.respond(
          new ResponseHead(said.status(), OriginHead.withVia(said.fields(), via)), false);
    }

    @Override
    public void body(ByteBuf bytes) {
      client.write(bytes);
    }

    @Override
    public void complete() {
      over = true;
      endTunnel();
      client.finish();
      if (!uploaded) {
        client.stopReceiving(StreamError.NONE);
      }
    }

    @Override
    public void broken() {
      PageStream.this.broken("the origin server's response is malformed or truncated");
      endTunnel();
    }
  }

  /// Listens to the client's stream.
  private final class Upload implements StreamListener {
    private final OriginRequest request;

    private Upload(OriginRequest request) {
      this.request = request;
    }

    @Override
    public void data(ByteBuf bytes) {
      if (!over && !request.data(bytes)) {
        malformed();
      }
    }

    @Override
    public void dataRead() {
      tunnel.dataRead();
    }

    @Override
    public void finished() {
      if (over) {
        return;
      }
      uploaded = request.finish();
      if (uploaded) {
        tunnel.dataRead();
      } else {
        malformed();
      }
    }

    private void malformed() {
      over = true;
      if (answered) {
        client.abort(StreamError.MESSAGE);
      } else {
        refuse(
            ProxyError.HTTP_REQUEST_ERROR,
            "the request body does not match its declared length or encoding");
      }
      tunnel.aborted(StreamError.MESSAGE.http3());
    }

    @Override
    public void aborted(long code) {
      if (!over && code == StreamError.MESSAGE.http3()) {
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
      over = true;
      answer.close();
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
    client.setReading(reading);
  }

  @Override
  public boolean isOpen() {
    return client.isOpen();
  }
}
