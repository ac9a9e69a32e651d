package org.vexor.linux.ethtool;

import static org.vexor.linux.ethtool.EthtoolSocket.command;
import static org.vexor.linux.ethtool.EthtoolSocket.word;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.util.Optional;
import java.util.function.Function;

/// An ethtool setting, with the command that reads it.
///
/// @param description its name in error messages
/// @param layout the structure, which starts with the command
/// @param read the get command
/// @param decode converts the structure to a value
record DriverSetting<T>(
    String description, StructLayout layout, int read, Function<MemorySegment, T> decode) {
  static final DriverSetting<Channels> QUEUES = queues(EthtoolLayouts.CHANNELS);
  static final DriverSetting<Rings> RING_SIZES = ringSizes(EthtoolLayouts.RINGPARAM);

  private static DriverSetting<Channels> queues(StructLayout layout) {
    return new DriverSetting<>(
        "queues",
        layout,
        EthtoolLayouts.ETHTOOL_GCHANNELS,
        structure ->
            new Channels(
                word(structure, layout, "max_rx"),
                word(structure, layout, "max_tx"),
                word(structure, layout, "max_combined"),
                word(structure, layout, "rx_count"),
                word(structure, layout, "tx_count"),
                word(structure, layout, "combined_count")));
  }

  private static DriverSetting<Rings> ringSizes(StructLayout layout) {
    return new DriverSetting<>(
        "ring sizes",
        layout,
        EthtoolLayouts.ETHTOOL_GRINGPARAM,
        structure ->
            new Rings(
                word(structure, layout, "rx_max_pending"),
                word(structure, layout, "tx_max_pending"),
                word(structure, layout, "rx_pending"),
                word(structure, layout, "tx_pending")));
  }

  /// Returns the current value, or empty if the driver does not support it.
  Optional<T> get(EthtoolSocket socket, String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment structure = command(arena, layout.byteSize(), read);
      return socket.query(arena, name, structure, description)
          ? Optional.of(decode.apply(structure))
          : Optional.empty();
    }
  }
}
