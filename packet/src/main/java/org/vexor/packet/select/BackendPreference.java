package org.vexor.packet.select;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.Backend;

/// The packet I/O backend that the user requests, or [#AUTO] for automatic selection.
@API(status = API.Status.STABLE)
public enum BackendPreference {
  /// The fastest available backend.
  AUTO("auto", Optional.empty()),
  AF_XDP("af_xdp", Optional.of(Backend.AF_XDP)),
  IO_URING("io_uring", Optional.of(Backend.IO_URING)),
  UDP("udp", Optional.of(Backend.UDP));

  private final String label;
  private final Optional<Backend> backend;

  BackendPreference(String label, Optional<Backend> backend) {
    this.label = label;
    this.backend = backend;
  }

  /// Returns the name used on the command line.
  public String label() {
    return label;
  }

  /// Returns the required backend, or empty for [#AUTO].
  public Optional<Backend> backend() {
    return backend;
  }
}
