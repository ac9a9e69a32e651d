package org.vexor.masque.proxy.tunnel;

import io.netty.channel.ChannelException;
import org.vexor.base.host.FileDescriptors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;

/// Recognizes a tunnel whose socket could not be opened for lack of a file descriptor.
final class SocketShortage {
  private SocketShortage() {}

  /// Records `failure` if it has that cause. Any other is refused as an unroutable target.
  static Refusal refusal(Throwable failure) {
    // Netty throws ChannelException if socket() fails, and an IOException if connect() does.
    boolean isShortage =
        failure instanceof ChannelException
            || (failure.getCause() instanceof KernelException kernel
                && kernel.errno() == Errno.EMFILE);
    if (!isShortage) {
      return Refusal.of(RefusalReason.UNROUTABLE, "no route to the target");
    }
    FileDescriptors.PROCESS.recordFailure("open the socket of a tunnel", failure);
    return Refusal.of(RefusalReason.NO_SOCKET, "the proxy is out of sockets");
  }
}
