package org.vexor.masque.ip;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.EchoProxy;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http2.Http2Options;

/// A CONNECT-IP proxy that accepts every request, and hands its end of each tunnel to the test,
/// which decides what to send.
final class ScriptedIpProxy implements AutoCloseable {
  private final BlockingQueue<RawIpEnd> tunnels = new LinkedBlockingQueue<>();
  private final EchoProxy server;

  ScriptedIpProxy(MasqueLab lab) {
    server = new EchoProxy(lab, this::accept, 0).tcp(Http2Options.SERVER, HttpVersion.HTTP_2);
  }

  int port() {
    return server.port();
  }

  private StreamListener accept(ServerStream stream, RequestHead head) {
    stream.respond(ResponseHead.tunnel(FieldLines.EMPTY), false);
    var tunnel = new RawIpEnd();
    StreamListener flow = tunnel.open(stream);
    tunnels.add(tunnel);
    return flow;
  }

  /// Waits for a client to open the next tunnel, and returns the proxy's end of it.
  RawIpEnd next() throws InterruptedException {
    return RawIpEnd.next(tunnels);
  }

  @Override
  public void close() {
    server.close();
  }
}
