/// Reads and writes shred capture files. Start with [CaptureReader] and [CaptureWriter].
///
/// Malformed content does not cause an exception: the file is reported as [Capture.NotRecognised],
/// with a reason per format. A file that is truncated after its format is evident is read up to its
/// last complete record. Shreds are not validated. This is not a hot path, so it allocates freely.
@NullMarked
package org.vexor.turbine.capture;

import org.jspecify.annotations.NullMarked;
