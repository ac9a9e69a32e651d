package org.vexor.packet.uring;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.MappedMemory;
import org.vexor.linux.uring.BufferRing;
import org.vexor.linux.uring.IoUring;
import org.vexor.linux.uring.MultishotReceive;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.frame.ReceiveFramePool;

/// An engine's receive frames, some of which are provided to the kernel through a buffer ring. Not
/// thread-safe.
///
/// ```
///   frame: | header, name, control (112 bytes, written by the kernel) | payload |
/// ```
final class ProvidedBuffers {
  /// The maximum number of frames. A frame's number is its io_uring buffer ID, which has 16 bits.
  private static final int MAX_FRAMES = 1 << 16;

  private static final int CACHE_LINE_BYTES = 64;
  private static final int BUFFER_GROUP_ID = 0;

  private final ReceiveFramePool framePool;
  private final MemorySegment frames;
  private final long baseAddress;

  /// The distance between frames, which is `bufferBytes` rounded up to a cache line.
  private final int frameBytes;

  /// The number of bytes that the kernel may write to a frame: the 112 bytes of metadata plus the
  /// maximum payload.
  private final int bufferBytes;

  private final int ringEntries;

  /// Whether each frame has been added to the buffer ring and not yet returned in a completion.
  private final boolean[] isProvided;

  private BufferRing bufferRing;
  private int providedCount;

  /// Allocates the frames, and registers an empty buffer ring with the io_uring.
  ///
  /// @param maxProvided the maximum number of frames in the buffer ring
  ProvidedBuffers(EngineOptions options, int maxProvided, IoUring ring) {
    int frameCount = Math.min(options.receiveFrames(), MAX_FRAMES);
    framePool = new ReceiveFramePool(frameCount, Math.max(1, frameCount / 8));
    bufferBytes = MultishotReceive.PAYLOAD + options.maxPayloadBytes();
    frameBytes = (bufferBytes + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    // An automatic arena lets retained frames outlive the engine. Frames are reused in LIFO order,
    // so most are never touched and use no physical memory.
    frames = MappedMemory.mapFrames(Arena.ofAuto(), frameCount, frameBytes);
    baseAddress = frames.address();
    isProvided = new boolean[frameCount];
    ringEntries = Integer.highestOneBit(Math.min(frameCount, maxProvided));
    bufferRing = new BufferRing(ring, ringEntries, BUFFER_GROUP_ID);
  }

  ReceiveFramePool framePool() {
    return framePool;
  }

  MemorySegment frames() {
    return frames;
  }

  BufferRing bufferRing() {
    return bufferRing;
  }

  /// Returns the offset of a frame in [#frames].
  long offset(int frame) {
    return (long) frame * frameBytes;
  }

  /// Refills the buffer ring with free frames.
  ///
  /// @return whether the buffer ring has at least one frame
  boolean refill() {
    if (providedCount < ringEntries) {
      int previousCount = providedCount;
      while (providedCount < ringEntries) {
        int frame = framePool.take();
        if (frame == ReceiveFramePool.NONE) {
          break;
        }
        isProvided[frame] = true;
        providedCount++;
        bufferRing.add(baseAddress + offset(frame), bufferBytes, frame);
      }
      if (providedCount > previousCount) {
        bufferRing.publish();
      }
    }
    return providedCount > 0;
  }

  /// Records that the kernel has returned a frame in a completion. The caller must give the frame
  /// back to the frame pool.
  void onCompletion(int frame) {
    isProvided[frame] = false;
    providedCount--;
  }

  /// Reclaims all provided frames from the previous io_uring, which must be closed, and registers a
  /// new buffer ring with `ring`.
  void moveTo(IoUring ring) {
    close();
    bufferRing = new BufferRing(ring, ringEntries, BUFFER_GROUP_ID);
  }

  /// Closes the buffer ring and reclaims all provided frames. The io_uring must already be closed.
  void close() {
    bufferRing.close();
    for (int frame = 0; frame < isProvided.length && providedCount > 0; frame++) {
      if (isProvided[frame]) {
        onCompletion(frame);
        framePool.give(frame);
      }
    }
  }
}
