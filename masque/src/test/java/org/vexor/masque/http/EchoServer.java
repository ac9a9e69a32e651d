package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Accepts every CONNECT-UDP request and echoes its payloads. Responds to other requests with 404.
public final class EchoServer implements RequestHandler {
  /// Ignores all stream events.
  public static final StreamListener IGNORED = new NoOpListener();

  public final List<FlowEnd> flowEnds = new CopyOnWriteArrayList<>();
  public final List<UdpFlow> flows = new CopyOnWriteArrayList<>();
  public final List<RequestHead> requestHeads = new CopyOnWriteArrayList<>();

  /// The streams of the requests that received a 404 response.
  public final List<ServerStream> rejectedStreams = new CopyOnWriteArrayList<>();

  @Override
  public StreamListener request(ServerStream stream, RequestHead head) {
    requestHeads.add(head);
    if (!head.isConnectUdp()) {
      rejectedStreams.add(stream);
      stream.refuseDatagrams();
      stream.respond(new ResponseHead(404, FieldLines.EMPTY), false);
      return IGNORED;
    }
    stream.respond(ResponseHead.tunnel(FieldLines.EMPTY), false);
    var echo = new Echo();
    var flow = new UdpFlow(stream, echo, new FlowCounters());
    echo.flow = flow;
    flows.add(flow);
    flow.open();
    return flow;
  }

  private final class Echo implements UdpFlowHandler {
    @SuppressWarnings("NullAway.Init")
    private UdpFlow flow;

    @Override
    public void payload(ByteBuf payload) {
      flow.send(payload);
    }

    @Override
    public void payloadsRead() {
      flow.flush();
    }

    @Override
    public void ended(FlowEnd end) {
      flowEnds.add(end);
    }
  }

  private static final class NoOpListener implements StreamListener {
    @Override
    public void data(ByteBuf bytes) {}

    @Override
    public void finished() {}

    @Override
    public void aborted(long code) {}

    @Override
    public void closed() {}
  }
}
