package org.vexor.turbine.tvu;

import org.vexor.packet.Datagram;

/// Keeps the memory of an offered shred valid after the call, which saves a copy.
interface ShredFrames {
  /// For shreds that are not in a receive frame.
  ShredFrames NONE =
      new ShredFrames() {
        @Override
        public long retain() {
          return Datagram.NOT_RETAINED;
        }

        @Override
        public void release(long frame) {
          throw new IllegalArgumentException("frame " + frame + " was not retained");
        }
      };

  /// Returns a handle of the current shred's frame, or [Datagram#NOT_RETAINED].
  long retain();

  void release(long frame);
}
