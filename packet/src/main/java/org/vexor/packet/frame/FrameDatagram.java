package org.vexor.packet.frame;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.Datagram;

/// A reusable [Datagram], which an engine points at each received frame in turn. Not thread-safe.
public final class FrameDatagram implements Datagram {
  private final MemorySegment frames;
  private final ReceiveFramePool framePool;
  private final long tag;
  private int frame;
  private long offset;
  private int length;
  private long sourceHigh;
  private long sourceLow;
  private int sourcePort;
  private long receivedNs;
  private long targetHigh;
  private long targetLow;
  private int interfaceIndex;
  private int spareFrames;

  /// Creates a datagram that does not point at a frame yet.
  ///
  /// @param frames the memory of all frames
  /// @param framePool the pool in which [#retain] retains the frame
  public FrameDatagram(MemorySegment frames, ReceiveFramePool framePool) {
    this(frames, framePool, 0);
  }

  /// Creates a datagram whose [#retain] sets the bits of `tag` in its result, to identify the pool.
  public FrameDatagram(MemorySegment frames, ReceiveFramePool framePool, long tag) {
    this.tag = tag;
    this.frames = frames;
    this.framePool = framePool;
  }

  /// Sets the frame number, the offset and length of the payload, and the time of reception.
  public void payload(int newFrame, long newOffset, int newLength, long newReceivedNs) {
    frame = newFrame;
    offset = newOffset;
    length = newLength;
    receivedNs = newReceivedNs;
  }

  /// Replaces the time of reception with the kernel's.
  public void arrivedAt(long arrivalNs) {
    receivedNs = arrivalNs;
  }

  /// Sets the source address and port. `high` and `low` are the upper and lower 64 bits of the IP
  /// address in IPv6 form, in which an IPv4 address is IPv4-mapped.
  public void source(long high, long low, int port) {
    sourceHigh = high;
    sourceLow = low;
    sourcePort = port;
  }

  /// Sets the destination address, in the same form as for [#source], and the index of the
  /// receiving interface. An address or an index of 0 means that it is unknown.
  public void target(long high, long low, int newInterfaceIndex) {
    targetHigh = high;
    targetLow = low;
    interfaceIndex = newInterfaceIndex;
  }

  /// Sets how many of the pool's frames may be retained for [#retainIfSpare] to succeed.
  public void spareFrames(int count) {
    spareFrames = count;
  }

  @Override
  public long targetHigh() {
    return targetHigh;
  }

  @Override
  public long targetLow() {
    return targetLow;
  }

  @Override
  public int interfaceIndex() {
    return interfaceIndex;
  }

  @Override
  public MemorySegment segment() {
    return frames;
  }

  @Override
  public long offset() {
    return offset;
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public long sourceHigh() {
    return sourceHigh;
  }

  @Override
  public long sourceLow() {
    return sourceLow;
  }

  @Override
  public int sourcePort() {
    return sourcePort;
  }

  @Override
  public long receivedNs() {
    return receivedNs;
  }

  @Override
  public long retain() {
    return framePool.retain(frame) ? tag | frame : NOT_RETAINED;
  }

  @Override
  public long retainIfSpare() {
    int _ = framePool.reclaim();
    return framePool.retained() < spareFrames ? retain() : NOT_RETAINED;
  }
}
