package org.vexor.turbine.tvu;

import org.apiguardian.api.API;

/// How the stages of a [TvuReceiver] are assigned to threads. The constants are named after the
/// threading modes of the Aeron messaging library.
@API(status = API.Status.STABLE)
public enum ThreadingMode {
  /// All stages run on one thread.
  SHARED,
  /// One thread receives and filters shreds, and another verifies them and assembles blocks.
  DEDICATED
}
