/// Frame pools and queues that all backends share.
///
/// ```
///   receive:  free ──take──▶ engine ──retain──▶ users ──release (any thread)──▶ returned ──reclaim──▶ free
///   send:     free ──reserve──▶ user ──commit──▶ queued ──pop──▶ free
/// ```
///
/// Reception uses [FrameLedger] and [FrameDatagram]; sending uses [SendRing] and [RingPort].
/// [FrameQueue] passes frames between threads by reference, and [ByteRing] by copying.
///
/// Only the engine's thread takes and gives back receive frames, and reserves and commits send
/// slots. A release on any thread happens-before the engine's reuse of the frame. Nothing allocates
/// after construction.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.frame;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
