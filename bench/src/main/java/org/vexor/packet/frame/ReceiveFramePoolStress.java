package org.vexor.packet.frame;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/// Other threads release frames while the owner returns one and reclaims. Afterwards every frame
/// must be free exactly once.
public final class ReceiveFramePoolStress {
  private ReceiveFramePoolStress() {}

  /// Three retained frames. The owner still holds one of them.
  abstract static class Ledger {
    private static final int FRAMES = 3;

    final ReceiveFramePool framePool = new ReceiveFramePool(FRAMES, 0);
    final int shared = framePool.take();
    final int lent = framePool.take();
    final int held = framePool.take();

    Ledger() {
      if (!framePool.retain(shared) || !framePool.retain(lent) || !framePool.retain(held)) {
        throw new IllegalStateException("cannot retain a frame of a new ledger");
      }
      framePool.give(lent);
      framePool.give(held);
    }

    /// Records the number of free frames, and how many of them are distinct.
    final void count(II_Result result) {
      int _ = framePool.reclaim();
      result.r1 = framePool.available();
      int seen = 0;
      for (int i = 0; i < FRAMES; i++) {
        int frame = framePool.take();
        seen |= frame == ReceiveFramePool.NONE ? 0 : 1 << frame;
      }
      result.r2 = Integer.bitCount(seen);
    }
  }

  /// One user races the owner.
  @JCStressTest
  @Outcome(id = "3, 3", expect = Expect.ACCEPTABLE, desc = "all free, each once")
  @State
  public static class OwnerAndUser extends Ledger {
    @Actor
    public void owner() {
      framePool.give(shared);
      int _ = framePool.reclaim();
    }

    @Actor
    public void user() {
      framePool.release(lent);
      framePool.release(shared);
      framePool.release(held);
    }

    @Arbiter
    public void end(II_Result result) {
      count(result);
    }
  }

  /// Two users race each other, and the owner runs last.
  @JCStressTest
  @Outcome(id = "3, 3", expect = Expect.ACCEPTABLE, desc = "all free, each once")
  @State
  public static class TwoUsers extends Ledger {
    @Actor
    public void first() {
      framePool.release(shared);
      framePool.release(lent);
    }

    @Actor
    public void second() {
      framePool.release(held);
    }

    @Arbiter
    public void end(II_Result result) {
      framePool.give(shared);
      count(result);
    }
  }
}
