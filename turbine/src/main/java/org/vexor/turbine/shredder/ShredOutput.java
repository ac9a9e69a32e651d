package org.vexor.turbine.shredder;

import org.apiguardian.api.API;

/// Receives shreds in order: the 32 data shreds of an FEC set, then its 32 coding shreds.
@FunctionalInterface
@API(status = API.Status.MAINTAINED)
public interface ShredOutput {
  /// Handles a shred, whose bytes are valid until this method returns.
  void shred(byte[] bytes, int offset, int length);
}
