package org.vexor.packet.xdp.device;

import java.lang.foreign.MemorySegment;
import org.vexor.linux.xdp.Umem;
import org.vexor.packet.frame.ReceiveFramePool;

/// The UMEM of a queue (the packet memory that it shares with the kernel for AF_XDP), divided into
/// receive and transmit frames.
///
/// ```
///   | 0 … receiveFrames-1: ReceiveFramePool | receiveFrames …: transmit pool |
/// ```
///
/// The two pools never mix, so a retained frame is never used for transmission. Not thread-safe,
/// except for releasing retained frames.
public final class PacketMemory {
  /// Returned by [#takeTransmit] if no frame is free.
  public static final int NONE = -1;

  private final Umem umem;
  private final ReceiveFramePool receivePool;
  private final int receiveFrames;

  /// The base-2 logarithm of the frame size in bytes.
  private final int frameShift;

  private final int[] freeTransmitFrames;
  private int freeTransmitCount;

  /// The first of the consecutive transmit frames that hold one large datagram, or [#NONE].
  private int largeFrame = NONE;

  private int largeFrameCount;
  private boolean isLargeFrameFree;

  /// Maps the memory, and touches every page on the calling thread.
  ///
  /// @param reserve the number of receive frames that datagram handlers cannot retain, so that
  ///   reception can continue
  /// @param frameBytes the size of a frame, 2048 or 4096
  public PacketMemory(int receiveFrames, int transmitFrames, int reserve, int frameBytes) {
    this.receiveFrames = receiveFrames;
    receivePool = new ReceiveFramePool(receiveFrames, reserve);
    frameShift = Integer.numberOfTrailingZeros(frameBytes);
    // Round the frame count up to an even number, so that 2048-byte frames fill whole pages.
    umem = Umem.map((receiveFrames + transmitFrames + 1) & ~1, frameBytes);
    freeTransmitFrames = new int[transmitFrames];
    for (int i = transmitFrames - 1; i >= 0; i--) {
      giveTransmit(receiveFrames + i);
    }
  }

  Umem umem() {
    return umem;
  }

  /// Returns the memory of all frames.
  public MemorySegment segment() {
    return umem.segment();
  }

  /// Returns the pool of receive frames.
  public ReceiveFramePool receive() {
    return receivePool;
  }

  int receiveFrames() {
    return receiveFrames;
  }

  boolean isReceiveFrame(int frame) {
    return frame < receiveFrames;
  }

  /// Returns a free transmit frame, or [#NONE].
  public int takeTransmit() {
    return freeTransmitCount == 0 ? NONE : freeTransmitFrames[--freeTransmitCount];
  }

  /// If `bytes` exceed a frame, merges transmit frames into one *large frame* of that size, for the
  /// datagrams that a kernel socket must send. Call it before any transmit frame is taken.
  public void fitTransmit(int bytes) {
    if (bytes > frameBytes()) {
      largeFrameCount = Math.ceilDiv(bytes, frameBytes());
      largeFrame = receiveFrames;
      freeTransmitCount -= largeFrameCount;
      isLargeFrameFree = true;
    }
  }

  /// Returns the large frame, or [#NONE] if it is in use.
  public int takeLargeFrame() {
    int frame = isLargeFrameFree ? largeFrame : NONE;
    isLargeFrameFree = false;
    return frame;
  }

  public boolean isLargeFrame(int frame) {
    return frame == largeFrame;
  }

  /// Returns a transmit frame, or the large frame, to the pool.
  public void giveTransmit(int frame) {
    if (frame == largeFrame) {
      isLargeFrameFree = true;
    } else {
      freeTransmitFrames[freeTransmitCount++] = frame;
    }
  }

  /// Returns the number of free transmit frames.
  public int transmitAvailable() {
    return freeTransmitCount;
  }

  /// Reclaims the released receive frames, and returns the number of frames that are neither free
  /// nor retained by a datagram handler. Such frames are held by the kernel, reserved or queued for
  /// sending, or leaked.
  public int outstanding() {
    int _ = receivePool.reclaim();
    return receiveFrames
        - receivePool.available()
        - receivePool.retained()
        + freeTransmitFrames.length
        - freeTransmitCount
        - (isLargeFrameFree ? largeFrameCount : 0);
  }

  /// Returns the offset of a frame in [#segment].
  public long offset(int frame) {
    return (long) frame << frameShift;
  }

  /// Returns the frame that contains an offset.
  public int frame(long offset) {
    return (int) (offset >>> frameShift);
  }

  /// Returns the size of a frame in bytes.
  public int frameBytes() {
    return 1 << frameShift;
  }
}
