package org.vexor.packet.select;

import java.util.Optional;
import org.vexor.packet.Backend;

/// The packet I/O backend that the user requests, or [#AUTO] for automatic selection.
public enum Wanted {
  /// The fastest available backend.
  AUTO("auto", Optional.empty()),
  AF_XDP("af_xdp", Optional.of(Backend.AF_XDP)),
  IO_URING("io_uring", Optional.of(Backend.IO_URING)),
  UDP("udp", Optional.of(Backend.UDP));

  private final String word;
  private final Optional<Backend> backend;

  Wanted(String word, Optional<Backend> backend) {
    this.word = word;
    this.backend = backend;
  }

  /// Returns the name used on the command line.
  public String word() {
    return word;
  }

  /// Returns the required backend, or empty for [#AUTO].
  public Optional<Backend> backend() {
    return backend;
  }
}
