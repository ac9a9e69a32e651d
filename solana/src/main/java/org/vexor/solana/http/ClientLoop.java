package org.vexor.solana.http;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.base.Shutdown;

/// An event loop whose thread runs only while it has users. Thread-safe.
final class ClientLoop {
  static final ClientLoop SHARED = new ClientLoop("vexor-http-client");

  private final String name;
  private @Nullable EventLoop loop;
  private int users;

  ClientLoop(String name) {
    this.name = name;
  }

  synchronized EventLoop acquire() {
    if (loop == null) {
      var threads = new DefaultThreadFactory(name, /* daemon= */ true);
      loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory()).next();
    }
    users++;
    return loop;
  }

  /// @param acquired the result of [#acquire]
  void release(EventLoop acquired) {
    synchronized (this) {
      if (--users > 0) {
        return;
      }
      loop = null;
    }
    var _ = acquired.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    if (!acquired.inEventLoop()) {
      Shutdown.await("thread " + name, acquired::awaitTermination);
    }
  }
}
