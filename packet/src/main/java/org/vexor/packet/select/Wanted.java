package org.vexor.packet.select;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.Backend;

/// The packet I/O backend that the user requests, or [#AUTO] for automatic selection.
///
/// @deprecated use [BackendPreference]
@Deprecated(since = "0.3.0")
@API(status = API.Status.DEPRECATED)
public enum Wanted {
  /// The fastest available backend.
  AUTO,
  AF_XDP,
  IO_URING,
  UDP;

  /// Returns the name used on the command line.
  public String word() {
    return toPreference().label();
  }

  /// Returns the required backend, or empty for [#AUTO].
  public Optional<Backend> backend() {
    return toPreference().backend();
  }

  BackendPreference toPreference() {
    return BackendPreference.valueOf(name());
  }
}
