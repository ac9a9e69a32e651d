package org.vexor.netty;

import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/// A base class that implements the many `joinGroup` and `leaveGroup` overloads of Netty's
/// `DatagramChannel` in terms of one method, [#setMembership]. Source-specific multicast and
/// `block` are not supported. It also narrows the channel's addresses to `InetSocketAddress`.
abstract class MulticastChannel extends AbstractChannel implements DatagramChannel {
  private static final String SOURCE_SPECIFIC_UNSUPPORTED =
      "source-specific multicast is not supported; filter by sender in a handler";

  MulticastChannel() {
    super(null);
  }

  /// Joins or leaves a multicast group on a network interface. Called on the event loop.
  ///
  /// @throws IOException if the channel is not bound or the operation fails
  abstract void setMembership(InetAddress group, NetworkInterface networkInterface, boolean join)
      throws IOException;

  /// Returns the interface to use when the caller specifies none.
  abstract NetworkInterface multicastInterface() throws SocketException;

  @Override
  public final @Nullable InetSocketAddress localAddress() {
    return (InetSocketAddress) super.localAddress();
  }

  @Override
  public final @Nullable InetSocketAddress remoteAddress() {
    return (InetSocketAddress) super.remoteAddress();
  }

  private ChannelFuture changeMembership(
      InetAddress group,
      @Nullable NetworkInterface networkInterface,
      @Nullable InetAddress source,
      boolean join,
      ChannelPromise promise) {
    if (source != null) {
      return promise.setFailure(new UnsupportedOperationException(SOURCE_SPECIFIC_UNSUPPORTED));
    }
    if (eventLoop().inEventLoop()) {
      changeOnLoop(group, networkInterface, join, promise);
    } else {
      eventLoop().execute(() -> changeOnLoop(group, networkInterface, join, promise));
    }
    return promise;
  }

  private void changeOnLoop(
      InetAddress group,
      @Nullable NetworkInterface networkInterface,
      boolean join,
      ChannelPromise promise) {
    try {
      setMembership(
          group, networkInterface == null ? multicastInterface() : networkInterface, join);
      promise.setSuccess();
    } catch (IOException | RuntimeException e) {
      promise.setFailure(e);
    }
  }

  private ChannelFuture failUnsupported(ChannelPromise promise) {
    return promise.setFailure(new UnsupportedOperationException(SOURCE_SPECIFIC_UNSUPPORTED));
  }

  @Override
  public final ChannelFuture joinGroup(InetAddress group) {
    return joinGroup(group, newPromise());
  }

  @Override
  public final ChannelFuture joinGroup(InetAddress group, ChannelPromise promise) {
    return changeMembership(group, null, null, true, promise);
  }

  @Override
  public final ChannelFuture joinGroup(InetSocketAddress group, NetworkInterface networkInterface) {
    return joinGroup(group, networkInterface, newPromise());
  }

  @Override
  public final ChannelFuture joinGroup(
      InetSocketAddress group, NetworkInterface networkInterface, ChannelPromise promise) {
    return changeMembership(group.getAddress(), networkInterface, null, true, promise);
  }

  @Override
  public final ChannelFuture joinGroup(
      InetAddress group, NetworkInterface networkInterface, @Nullable InetAddress source) {
    return joinGroup(group, networkInterface, source, newPromise());
  }

  @Override
  public final ChannelFuture joinGroup(
      InetAddress group,
      NetworkInterface networkInterface,
      @Nullable InetAddress source,
      ChannelPromise promise) {
    return changeMembership(group, networkInterface, source, true, promise);
  }

  @Override
  public final ChannelFuture leaveGroup(InetAddress group) {
    return leaveGroup(group, newPromise());
  }

  @Override
  public final ChannelFuture leaveGroup(InetAddress group, ChannelPromise promise) {
    return changeMembership(group, null, null, false, promise);
  }

  @Override
  public final ChannelFuture leaveGroup(
      InetSocketAddress group, NetworkInterface networkInterface) {
    return leaveGroup(group, networkInterface, newPromise());
  }

  @Override
  public final ChannelFuture leaveGroup(
      InetSocketAddress group, NetworkInterface networkInterface, ChannelPromise promise) {
    return changeMembership(group.getAddress(), networkInterface, null, false, promise);
  }

  @Override
  public final ChannelFuture leaveGroup(
      InetAddress group, NetworkInterface networkInterface, @Nullable InetAddress source) {
    return leaveGroup(group, networkInterface, source, newPromise());
  }

  @Override
  public final ChannelFuture leaveGroup(
      InetAddress group,
      NetworkInterface networkInterface,
      @Nullable InetAddress source,
      ChannelPromise promise) {
    return changeMembership(group, networkInterface, source, false, promise);
  }

  @Override
  public final ChannelFuture block(
      InetAddress group, NetworkInterface networkInterface, InetAddress source) {
    return failUnsupported(newPromise());
  }

  @Override
  public final ChannelFuture block(
      InetAddress group,
      NetworkInterface networkInterface,
      InetAddress source,
      ChannelPromise promise) {
    return failUnsupported(promise);
  }

  @Override
  public final ChannelFuture block(InetAddress group, InetAddress source) {
    return failUnsupported(newPromise());
  }

  @Override
  public final ChannelFuture block(InetAddress group, InetAddress source, ChannelPromise promise) {
    return failUnsupported(promise);
  }
}
