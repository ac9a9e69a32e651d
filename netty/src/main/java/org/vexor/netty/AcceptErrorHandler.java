package org.vexor.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.vexor.base.host.FileDescriptors;
import org.vexor.packet.Endpoint;

/// The handler of a listening TCP channel for failed accepts, as when the process is out of file
/// descriptors. It reports them to [FileDescriptors] and pauses accepting. Without it, Netty logs a
/// stack trace every second.
public final class AcceptErrorHandler extends ChannelInboundHandlerAdapter {
  private final FileDescriptors descriptors;

  public AcceptErrorHandler() {
    this(FileDescriptors.PROCESS);
  }

  AcceptErrorHandler(FileDescriptors descriptors) {
    this.descriptors = descriptors;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Channel listener = context.channel();
    if (!(cause instanceof IOException)) {
      context.fireExceptionCaught(cause);
    } else if (listener.isOpen()) {
      descriptors.recordAcceptFailure(
          Endpoint.of((InetSocketAddress) listener.localAddress()), cause);
      listener.config().setAutoRead(false);
      var _ =
          context
              .executor()
              .schedule(
                  () -> listener.config().setAutoRead(true),
                  FileDescriptors.ACCEPT_PAUSE.toNanos(),
                  TimeUnit.NANOSECONDS);
    }
  }
}
