package org.vexor.packet.report;

import org.apiguardian.api.API;

/// Measured traffic rates.
///
/// @param seconds the duration of the measurement
/// @param receivedPackets datagrams received per second
/// @param receivedBits payload bits received per second
/// @param sentPackets datagrams sent per second
/// @param sentBits payload bits sent per second
/// @param drops datagrams dropped per second, for any reason
@API(status = API.Status.STABLE)
public record Rates(
    double seconds,
    double receivedPackets,
    double receivedBits,
    double sentPackets,
    double sentBits,
    double drops) {
  /// Formats the receive rates, such as `1234 packets/s, 11.9 Mbit/s`.
  public String receivedText() {
    return "%.0f packets/s, %.1f Mbit/s".formatted(receivedPackets, receivedBits / 1e6);
  }
}
