package org.vexor.packet.select;

import java.util.List;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.PacketEngine;

/// A packet I/O backend, such as AF_XDP or io_uring, that a [FallbackChain] can try to open.
interface Candidate {
  /// Returns the backend that this candidate opens.
  Backend backend();

  /// Predicts the result of [#open], without side effects.
  Prospect prospect(Selection selection);

  /// Opens an engine.
  ///
  /// @throws org.vexor.packet.PortException with the cause and a fix if the backend is unavailable
  Opened open(Selection selection);

  /// An engine that a candidate has opened.
  ///
  /// @param nestedAttempts failed attempts to include in the engine's report. An AF_XDP engine is
  ///   layered on a socket engine, and lists here the socket backends that could not be opened; the
  ///   list is empty for other backends
  record Opened(PacketEngine engine, List<Attempt> nestedAttempts) {
    Opened(PacketEngine engine) {
      this(engine, List.of());
    }
  }
}
