package org.vexor.packet.xdp;

import java.util.List;
import org.vexor.packet.xdp.device.DeviceMode;

/// The options of an [XdpEngine].
///
/// @param networkInterface the interface name, in the network namespace of the thread that opens
///   the engine
/// @param mode the XDP mode; `AUTO` selects one that is known to be safe
/// @param queues the IDs of the receive queues. The first is also used for transmission
/// @param receiveEntries the RX ring size of each queue; a power of two
/// @param fillEntries the fill ring size of each queue; a power of two, at least `receiveEntries`
/// @param transmitEntries the TX ring size; a power of two
/// @param busyPollMicros the SO_BUSY_POLL time, which needs CAP_NET_ADMIN; 0 disables busy polling
/// @param confirmSeconds the XDP program is detached after this timeout unless
///   [XdpEngine#confirm()] is called, so that it cannot lock an operator out of a remote host; 0
///   disables the timeout
public record XdpOptions(
    String networkInterface,
    DeviceMode mode,
    List<Integer> queues,
    int receiveEntries,
    int fillEntries,
    int transmitEntries,
    int busyPollMicros,
    int confirmSeconds) {

  /// The default RX ring size. It holds 40 ms of traffic at 100,000 packets per second, and equals
  /// the default number of receive frames.
  private static final int DEFAULT_RECEIVE_ENTRIES = 4096;

  /// The default TX ring size.
  private static final int DEFAULT_TRANSMIT_ENTRIES = 2048;

  public XdpOptions {
    queues = List.copyOf(queues);
    if (queues.isEmpty() || queues.stream().distinct().count() != queues.size()) {
      throw new IllegalArgumentException(
          "an engine needs at least one queue, and no duplicates; got " + queues);
    }
    requirePowerOfTwo("receiveEntries", receiveEntries);
    requirePowerOfTwo("fillEntries", fillEntries);
    requirePowerOfTwo("transmitEntries", transmitEntries);
    if (fillEntries < receiveEntries) {
      throw new IllegalArgumentException(
          "fillEntries %d must be at least receiveEntries %d"
              .formatted(fillEntries, receiveEntries));
    }
    if (busyPollMicros < 0 || confirmSeconds < 0) {
      throw new IllegalArgumentException(
          "times must not be negative: busyPollMicros %d, confirmSeconds %d"
              .formatted(busyPollMicros, confirmSeconds));
    }
  }

  /// Returns the default options for the first queue of an interface.
  public static XdpOptions on(String networkInterface) {
    return new XdpOptions(
        networkInterface,
        DeviceMode.AUTO,
        List.of(0),
        DEFAULT_RECEIVE_ENTRIES,
        2 * DEFAULT_RECEIVE_ENTRIES,
        DEFAULT_TRANSMIT_ENTRIES,
        0,
        0);
  }

  public XdpOptions withMode(DeviceMode newMode) {
    return new XdpOptions(
        networkInterface,
        newMode,
        queues,
        receiveEntries,
        fillEntries,
        transmitEntries,
        busyPollMicros,
        confirmSeconds);
  }

  public XdpOptions withQueues(List<Integer> newQueues) {
    return new XdpOptions(
        networkInterface,
        mode,
        newQueues,
        receiveEntries,
        fillEntries,
        transmitEntries,
        busyPollMicros,
        confirmSeconds);
  }

  /// Returns a copy with the given sizes of the RX, fill and TX rings.
  public XdpOptions withRings(int receive, int fill, int transmit) {
    return new XdpOptions(
        networkInterface, mode, queues, receive, fill, transmit, busyPollMicros, confirmSeconds);
  }

  public XdpOptions withBusyPoll(int micros) {
    return new XdpOptions(
        networkInterface,
        mode,
        queues,
        receiveEntries,
        fillEntries,
        transmitEntries,
        micros,
        confirmSeconds);
  }

  /// Returns a copy with the given [#confirmSeconds].
  public XdpOptions withConfirmation(int seconds) {
    return new XdpOptions(
        networkInterface,
        mode,
        queues,
        receiveEntries,
        fillEntries,
        transmitEntries,
        busyPollMicros,
        seconds);
  }

  private static void requirePowerOfTwo(String name, int value) {
    if (value < 1 || Integer.bitCount(value) != 1) {
      throw new IllegalArgumentException(name + " must be a power of two, not " + value);
    }
  }
}
