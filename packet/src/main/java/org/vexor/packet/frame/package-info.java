/// Frame pools and queues that all backends share. A frame is a buffer for one packet. The diagram
/// shows the states of a frame, and the methods that move it between them.
///
/// ```
///   receive:  free ──take──▶ engine ──retain──▶ users ──release (any thread)──▶ released ──reclaim──▶ free
///                            engine ──give (if not retained)──▶ free
///   send:     free ──reserve──▶ user ──commit──▶ queued ──pop──▶ free
/// ```
///
/// Reception uses [ReceiveFramePool] and [FrameDatagram]; sending uses [SendRing] and [RingPort].
/// [ByteRing] passes copies of data between threads.
///
/// Only the engine's thread calls `take`, `retain`, `give` and `reclaim` on receive frames, and
/// reserves and commits send slots. Any thread may call `release`, which happens-before the
/// engine's reuse of the frame. Nothing allocates after construction.
@NullMarked
package org.vexor.packet.frame;

import org.jspecify.annotations.NullMarked;
