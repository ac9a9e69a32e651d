package org.vexor.netty;

import java.util.Optional;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;

/// Checks whether this transport is available, like Netty's `Epoll` class. It is available if any
/// packet engine opens; [PacketDatagramChannel#report] shows which backend is in use.
@API(status = API.Status.MAINTAINED)
public final class PacketTransport {
  private PacketTransport() {}

  /// Holds the result of the check, which runs on first use.
  private static final class Availability {
    static final Optional<String> FAILURE_REASON = probe();

    private static Optional<String> probe() {
      try {
        PacketEngines.local(new EngineOptions(64, 2, 1)).close();
        return Optional.empty();
      } catch (PortException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  /// Returns whether an engine can be opened. The result of the first call is cached.
  public static boolean isAvailable() {
    return Availability.FAILURE_REASON.isEmpty();
  }

  /// Returns why no engine can be opened, or null if the transport is available.
  public static @Nullable Throwable unavailabilityCause() {
    return Availability.FAILURE_REASON.map(PortException::new).orElse(null);
  }

  /// Ensures that the transport is available.
  ///
  /// @throws UnsatisfiedLinkError if it is not, with the reason as its cause
  public static void ensureAvailability() {
    Throwable cause = unavailabilityCause();
    if (cause != null) {
      throw (UnsatisfiedLinkError)
          new UnsatisfiedLinkError("cannot open a packet engine on this host").initCause(cause);
    }
  }
}
