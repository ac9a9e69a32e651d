package org.vexor.turbine.fec;

import org.apiguardian.api.API;

/// Receives complete shreds for forwarding or storage. A recovered shred is indistinguishable from
/// a received one.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface ShredSink {
  /// A sink that discards everything.
  ShredSink NONE = (bytes, offset, length) -> {};

  /// Handles a shred, whose bytes are valid until this method returns.
  void accept(byte[] bytes, int offset, int length);

  /// Returns a sink that passes each shred to this one and then to `other`.
  default ShredSink and(ShredSink other) {
    return (bytes, offset, length) -> {
      accept(bytes, offset, length);
      other.accept(bytes, offset, length);
    };
  }
}
