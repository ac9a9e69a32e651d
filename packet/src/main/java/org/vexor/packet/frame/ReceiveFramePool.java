package org.vexor.packet.frame;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// A reference-counted pool of an engine's receive frames. A frame is a buffer for one packet, and
/// is identified by its number.
///
/// The owner, which is the engine's thread, obtains a frame with [#take], passes it to a handler,
/// and gives it back with [#give]. The handler may [#retain] the frame any number of times. If the
/// frame is still retained after [#give], the last [#release], on any thread, pushes it onto a
/// lock-free stack. The owner reclaims the whole stack at once, which avoids the ABA problem.
public final class ReceiveFramePool {
  /// Returned by [#take] if no frame is free.
  public static final int NONE = -1;

  private static final VarHandle RELEASED_HEAD;

  static {
    try {
      RELEASED_HEAD =
          MethodHandles.lookup().findVarHandle(ReceiveFramePool.class, "releasedHead", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /// A stack of the numbers of the free frames, with `freeCount` entries.
  private final int[] freeFrames;

  /// The reference count of each retained frame. It includes one reference of the owner until the
  /// owner calls [#give].
  private final AtomicIntegerArray refCounts;

  /// For each frame on the stack of released frames, the next frame on that stack.
  private final int[] nextReleased;

  /// Whether each frame is retained. It stays true after the last release, until the owner frees
  /// the frame.
  private final boolean[] isRetained;

  /// The number of frames that cannot be retained, so that reception can continue.
  private final int reserve;

  private int freeCount;
  private int retainedCount;

  /// The top of the stack of released frames, or [#NONE] if the stack is empty.
  private volatile int releasedHead = NONE;

  /// Creates a pool in which all frames are free.
  ///
  /// @param frames the number of frames, which are numbered from 0
  /// @param reserve the number of frames that cannot be retained, so that reception can continue
  public ReceiveFramePool(int frames, int reserve) {
    if (frames < 1 || reserve < 0 || reserve >= frames) {
      throw new IllegalArgumentException(
          "the reserve (" + reserve + ") must be at least 0 and below the frame count " + frames);
    }
    this.freeFrames = new int[frames];
    this.refCounts = new AtomicIntegerArray(frames);
    this.nextReleased = new int[frames];
    this.isRetained = new boolean[frames];
    this.reserve = reserve;
    for (int frame = frames - 1; frame >= 0; frame--) {
      freeFrames[freeCount++] = frame;
    }
  }

  /// Takes a free frame, reclaiming released frames if necessary. Owner only.
  ///
  /// @return the frame number, or [#NONE] if no frame is free
  public int take() {
    if (freeCount == 0 && reclaim() == 0) {
      return NONE;
    }
    return freeFrames[--freeCount];
  }

  /// Gives back a frame that was obtained from [#take]. It becomes free once it is no longer
  /// retained. Owner only.
  public void give(int frame) {
    if (!isRetained(frame)) {
      freeFrames[freeCount++] = frame;
    } else if (refCounts.getAcquire(frame) == 1 || refCounts.decrementAndGet(frame) == 0) {
      // Only the owner's reference was left. The decrement covers the case that the last other
      // reference was released just after the count was read.
      freeRetained(frame);
    }
  }

  /// Returns whether a frame that the owner has taken has been retained. Owner only.
  public boolean isRetained(int frame) {
    return retainedCount > 0 && isRetained[frame];
  }

  /// Increments the reference count of a frame that the owner has taken. Owner only.
  ///
  /// @return false if the frame was not retained, because all frames except the reserve are already
  ///   retained
  public boolean retain(int frame) {
    if (!isRetained[frame]) {
      if (retainedCount >= refCounts.length() - reserve && reclaim() == 0) {
        return false;
      }
      isRetained[frame] = true;
      retainedCount++;
      refCounts.setPlain(frame, 1);
    }
    refCounts.incrementAndGet(frame);
    return true;
  }

  /// Decrements the reference count of a retained frame. Thread-safe.
  ///
  /// @throws IllegalStateException if the reference count is already 0
  public void release(int frame) {
    int remaining = refCounts.decrementAndGet(frame);
    if (remaining == 0) {
      int head;
      do {
        head = (int) RELEASED_HEAD.getVolatile(this);
        nextReleased[frame] = head;
      } while (!RELEASED_HEAD.compareAndSet(this, head, frame));
    } else if (remaining < 0) {
      refCounts.incrementAndGet(frame);
      throw new IllegalStateException("frame " + frame + " is released more often than retained");
    }
  }

  /// Frees the frames whose last reference has been released. Owner only.
  ///
  /// @return the number of frames freed
  public int reclaim() {
    if (releasedHead == NONE) {
      return 0;
    }
    int frame = (int) RELEASED_HEAD.getAndSet(this, NONE);
    int count = 0;
    while (frame != NONE) {
      int next = nextReleased[frame];
      freeRetained(frame);
      frame = next;
      count++;
    }
    return count;
  }

  /// Returns the number of free frames, without reclaiming. Owner only.
  public int available() {
    return freeCount;
  }

  /// Returns the number of retained frames, including released ones that are not yet reclaimed.
  /// Owner only.
  public int retained() {
    return retainedCount;
  }

  private void freeRetained(int frame) {
    isRetained[frame] = false;
    retainedCount--;
    refCounts.setPlain(frame, 0);
    freeFrames[freeCount++] = frame;
  }
}
