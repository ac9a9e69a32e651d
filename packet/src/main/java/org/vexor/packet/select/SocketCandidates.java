package org.vexor.packet.select;

import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.vexor.packet.Backend;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.probe.Cause;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.Probe;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.uring.UringEngine;

/// The candidates for backend selection that use kernel sockets and need no privileges. A candidate
/// can open an engine, or predict the result as a [Prospect]: `Open` if the backend is available,
/// and `Closed` if it is not.
final class SocketCandidates {
  /// The end of the error message for a backend that works only on Linux.
  static final String NEEDS_LINUX =
      "needs Linux, this is " + System.getProperty("os.name", "unknown");

  private SocketCandidates() {}

  /// A candidate whose engine can also serve as the socket engine that AF_XDP is layered on. Each
  /// implementation applies its `wrapping` function, which may add a decorator, to the engine that
  /// it opens.
  interface SocketCandidate extends Candidate {
    /// Opens the socket engine.
    ///
    /// @throws PortException with the cause and a fix if the backend is unavailable
    SocketEngine openSocketEngine(EngineOptions options);

    @Override
    default Opened open(Selection selection) {
      return new Opened(openSocketEngine(selection.engine()));
    }
  }

  /// The io_uring backend.
  record Uring(UnaryOperator<SocketEngine> wrapping) implements SocketCandidate {
    @Override
    public Backend backend() {
      return Backend.IO_URING;
    }

    @Override
    public Prospect prospect(Selection selection) {
      if (!isLinux()) {
        return new Prospect.Closed(Backend.IO_URING, "io_uring " + NEEDS_LINUX, "");
      }
      return switch (HostEnvironment.here().uring().receive()) {
        case Probe.Supported(String details) -> new Prospect.Open(Backend.IO_URING, details);
        case Probe.Unsupported(Cause _, String reason, String remedy) ->
            new Prospect.Closed(Backend.IO_URING, reason, remedy);
        case Probe.Unknown(String reason) ->
            new Prospect.Open(Backend.IO_URING, "support is unknown: " + reason);
      };
    }

    @Override
    public SocketEngine openSocketEngine(EngineOptions options) {
      if (!isLinux()) {
        throw new PortException("io_uring " + NEEDS_LINUX, "");
      }
      HostEnvironment environment = HostEnvironment.here();
      // Fail early if a seccomp filter would kill the process for using io_uring.
      throwIfPresent(environment.uring().deadly());
      try {
        return wrapping.apply(new UringEngine(options));
      } catch (PortException e) {
        // Run the io_uring probe, which can determine a more specific cause of the failure.
        if (environment.uring().receive()
            instanceof Probe.Unsupported(Cause _, String reason, String remedy)) {
          throw new PortException(reason, remedy, e);
        }
        throw e;
      }
    }
  }

  /// The recvmmsg and sendmmsg backend.
  record Batch(UnaryOperator<SocketEngine> wrapping) implements SocketCandidate {
    @Override
    public Backend backend() {
      return Backend.UDP;
    }

    @Override
    public Prospect prospect(Selection selection) {
      if (!isLinux()) {
        return new Prospect.Closed(Backend.UDP, "recvmmsg " + NEEDS_LINUX, "");
      }
      // Probe whether recvmmsg and sendmmsg work on this host.
      return switch (HostEnvironment.here().batches().move()) {
        case Probe.Supported(String details) -> new Prospect.Open(Backend.UDP, details);
        case Probe.Unsupported(Cause _, String reason, String remedy) ->
            new Prospect.Closed(Backend.UDP, reason, remedy);
        case Probe.Unknown(String reason) ->
            new Prospect.Open(Backend.UDP, "support is unknown: " + reason);
      };
    }

    @Override
    public SocketEngine openSocketEngine(EngineOptions options) {
      // Probe recvmmsg and sendmmsg first. The engine would fail only on its first datagram, which
      // is too late for a fallback.
      if (isLinux()
          && HostEnvironment.here().batches().move()
              instanceof Probe.Unsupported(Cause _, String reason, String remedy)) {
        throw new PortException(reason, remedy);
      }
      return wrapping.apply(new BatchEngine(options));
    }
  }

  /// The JDK's `DatagramChannel`, which works on every platform.
  static final class Channel implements Candidate {
    @Override
    public Backend backend() {
      return Backend.UDP;
    }

    @Override
    public Prospect prospect(Selection selection) {
      return new Prospect.Open(Backend.UDP, ChannelEngine.MODE);
    }

    @Override
    public Opened open(Selection selection) {
      return new Opened(new ChannelEngine(selection.engine(), Clock.systemUTC(), List.of()));
    }
  }

  /// Throws a [PortException] with the reason and the fix of a failed probe, if there is one.
  static void throwIfPresent(Optional<Probe.Unsupported> failure) {
    if (failure.isPresent()) {
      throw new PortException(failure.get().reason(), failure.get().remedy());
    }
  }

  static boolean isLinux() {
    return System.getProperty("os.name", "").equals("Linux");
  }
}
