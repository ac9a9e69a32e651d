/// The subset of io_uring(7) needed for UDP. [IoUring] is the ring, [BufferRing] provides receive
/// buffers, [MultishotReceive] receives into them, and [UringProbe] tests for support.
///
/// A buffer belongs to the kernel from `publish` until a completion returns it. A ring is confined
/// to the thread that enabled it; with deferred task running, completions appear only while that
/// thread calls `enter`. The layouts follow include/uapi/linux/io_uring.h.
@NullMarked
package org.vexor.linux.uring;

import org.jspecify.annotations.NullMarked;
