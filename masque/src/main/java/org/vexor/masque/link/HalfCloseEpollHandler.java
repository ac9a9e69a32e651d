package org.vexor.masque.link;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

/// Wraps Netty's epoll I/O handler to work around a bug with half-closed connections.
///
/// Netty 4.2.18 to 4.2.22 removes a channel from the epoll set when it has no interest ops, and
/// fails to add it again when a later write blocks. The peer then sees a clean close in the middle
/// of a response. This class registers such a channel again.
public final class HalfCloseEpollHandler implements IoHandler {
  private final IoHandler epoll;

  private HalfCloseEpollHandler(IoHandler epoll) {
    this.epoll = epoll;
  }

  /// Returns a factory to use in place of [EpollIoHandler#newFactory()].
  public static IoHandlerFactory newFactory() {
    IoHandlerFactory delegate = EpollIoHandler.newFactory();
    return executor -> new HalfCloseEpollHandler(delegate.newHandler(executor));
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new RenewableRegistration(handle, epoll.register(handle));
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return epoll.isCompatible(type);
  }

  /// A registration that cancels the underlying Netty registration when the channel has no interest
  /// ops, and registers the channel again when it has some. Confined to the event loop, except for
  /// [#cancel].
  private final class RenewableRegistration implements IoRegistration {
    private final IoHandle handle;
    private volatile IoRegistration delegate;

    /// Whether the channel's file descriptor is currently in the epoll set.
    private boolean isInEpollSet;

    private volatile boolean cancelled;

    private RenewableRegistration(IoHandle handle, IoRegistration delegate) {
      this.handle = handle;
      this.delegate = delegate;
    }

    @Override
    public long submit(IoOps ops) {
      if (cancelled) {
        return -1;
      }
      if (!ops.equals(EpollIoOps.NONE)) {
        if (!delegate.isValid()) {
          delegate = registerAgain();
        }
        isInEpollSet = true;
        return delegate.submit(ops);
      }
      if (isInEpollSet) {
        isInEpollSet = false;
        boolean _ = delegate.cancel();
      }
      return 0;
    }

    private IoRegistration registerAgain() {
      try {
        return epoll.register(handle);
      } catch (Exception e) {
        throw new IllegalStateException("cannot register a connection for write readiness", e);
      }
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <T> T attachment() {
      return delegate.attachment();
    }

    @Override
    public boolean isValid() {
      return !cancelled;
    }

    @Override
    public boolean cancel() {
      boolean isFirstCancel = !cancelled;
      cancelled = true;
      return delegate.cancel() || isFirstCancel;
    }
  }
}
