package org.vexor.runtime.route;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;

/// A view of another engine's datagram, valid as long as that is. Retained frames are tagged with
/// their engine.
final class TaggedDatagram implements Datagram {
  private final long tag;
  private @Nullable Datagram datagram;

  /// @param tag bits to set in retained frames; no frame of that engine may have them
  TaggedDatagram(long tag) {
    this.tag = tag;
  }

  TaggedDatagram of(Datagram delegate) {
    datagram = delegate;
    return this;
  }

  private Datagram delegate() {
    Datagram now = datagram;
    if (now == null) {
      throw new IllegalStateException("the datagram was not set");
    }
    return now;
  }

  @Override
  public MemorySegment segment() {
    return delegate().segment();
  }

  @Override
  public long offset() {
    return delegate().offset();
  }

  @Override
  public int length() {
    return delegate().length();
  }

  @Override
  public long sourceHigh() {
    return delegate().sourceHigh();
  }

  @Override
  public long sourceLow() {
    return delegate().sourceLow();
  }

  @Override
  public int sourcePort() {
    return delegate().sourcePort();
  }

  @Override
  public long receivedNs() {
    return delegate().receivedNs();
  }

  @Override
  public long retain() {
    long frame = delegate().retain();
    return frame == NOT_RETAINED ? frame : frame | tag;
  }
}
