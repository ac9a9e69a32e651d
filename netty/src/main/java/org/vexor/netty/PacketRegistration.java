package org.vexor.netty;

import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;

/// A channel's registration with a [PacketLoop]. Confined to the event loop, except for [#isValid].
final class PacketRegistration implements IoRegistration {
  private final PacketLoop loop;
  private final PacketHandle handle;
  private volatile boolean valid = true;
  private boolean readCompletePending;
  private boolean flushPending;
  private boolean writePending;

  PacketRegistration(PacketLoop loop, PacketHandle handle) {
    this.loop = loop;
    this.handle = handle;
  }

  PacketLoop loop() {
    return loop;
  }

  PacketHandle handle() {
    return handle;
  }

  /// Schedules [PacketIoEvent#READ_COMPLETE], unless it is already pending.
  void requestReadComplete() {
    if (!readCompletePending) {
      readCompletePending = true;
      loop.requestReadComplete(this);
    }
  }

  /// Schedules [PacketIoEvent#FLUSH], unless it is already pending.
  void requestFlush() {
    if (!flushPending) {
      flushPending = true;
      loop.requestFlush(this);
    }
  }

  /// Schedules [PacketIoEvent#WRITABLE], unless it is already pending.
  void requestWritable() {
    if (!writePending) {
      writePending = true;
      loop.requestWritable(this);
    }
  }

  void dispatch(PacketIoEvent event) {
    switch (event) {
      case READ_COMPLETE -> readCompletePending = false;
      case FLUSH -> flushPending = false;
      case WRITABLE -> writePending = false;
    }
    if (valid) {
      handle.handle(this, event);
    }
  }

  /// Returns this registration. Netty's event loop gives a channel only a wrapper of its
  /// registration, so the channel calls this method to reach the registration itself.
  @Override
  @SuppressWarnings({
    "unchecked",
    "TypeParameterUnusedInFormals"
  }) // Netty's signature lets the caller choose the type.
  public <T> T attachment() {
    return (T) this;
  }

  @Override
  public long submit(IoOps ops) {
    throw new UnsupportedOperationException(
        "a packet engine does not support submitting I/O operations");
  }

  @Override
  public boolean isValid() {
    return valid;
  }

  @Override
  public boolean cancel() {
    if (!valid) {
      return false;
    }
    valid = false;
    loop.unregister(this);
    handle.unregistered();
    return true;
  }
}
