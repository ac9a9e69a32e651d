package org.vexor.turbine.capture;

/// Receives the datagrams of a capture in order.
@FunctionalInterface
public interface DatagramSink {
  /// Handles a datagram. The sink may keep the array.
  void datagram(byte[] bytes);

  /// Reports the capture time of the following datagrams, in formats that have timestamps.
  ///
  /// @param sinceEpochNs nanoseconds since the Unix epoch
  default void captured(long sinceEpochNs) {}

  /// Reports, after the last datagram, a part of the capture that was not read and why: skipped
  /// frames, or a truncated end.
  default void warning(String message) {}
}
