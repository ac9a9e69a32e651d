package org.vexor.linux.ethtool;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.vexor.linux.ethtool.EthtoolSocket.command;
import static org.vexor.linux.ethtool.EthtoolSocket.word;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// An ethtool setting with a get and a set command that share one structure.
///
/// @param description its name in error messages
/// @param layout the structure, which starts with the command
/// @param read the get command
/// @param set the set command
/// @param decode converts the structure to a value
/// @param encode writes a value's settable fields into the structure
record DriverSetting<T>(
    String description,
    StructLayout layout,
    int read,
    int set,
    Function<MemorySegment, T> decode,
    BiConsumer<MemorySegment, T> encode) {
  static final DriverSetting<Channels> QUEUES = queues(EthtoolLayouts.CHANNELS);
  static final DriverSetting<Rings> RING_SIZES = ringSizes(EthtoolLayouts.RINGPARAM);

  private static DriverSetting<Channels> queues(StructLayout layout) {
    return new DriverSetting<>(
        "queues",
        layout,
        EthtoolLayouts.ETHTOOL_GCHANNELS,
        EthtoolLayouts.ETHTOOL_SCHANNELS,
        structure ->
            new Channels(
                word(structure, layout, "max_rx"),
                word(structure, layout, "max_tx"),
                word(structure, layout, "max_combined"),
                word(structure, layout, "rx_count"),
                word(structure, layout, "tx_count"),
                word(structure, layout, "combined_count")),
        (structure, wanted) -> {
          structure.set(JAVA_INT, EthtoolLayouts.offset(layout, "rx_count"), wanted.receive());
          structure.set(JAVA_INT, EthtoolLayouts.offset(layout, "tx_count"), wanted.transmit());
          structure.set(
              JAVA_INT, EthtoolLayouts.offset(layout, "combined_count"), wanted.combined());
        });
  }

  private static DriverSetting<Rings> ringSizes(StructLayout layout) {
    return new DriverSetting<>(
        "ring sizes",
        layout,
        EthtoolLayouts.ETHTOOL_GRINGPARAM,
        EthtoolLayouts.ETHTOOL_SRINGPARAM,
        structure ->
            new Rings(
                word(structure, layout, "rx_max_pending"),
                word(structure, layout, "tx_max_pending"),
                word(structure, layout, "rx_pending"),
                word(structure, layout, "tx_pending")),
        (structure, wanted) -> {
          structure.set(JAVA_INT, EthtoolLayouts.offset(layout, "rx_pending"), wanted.receive());
          structure.set(JAVA_INT, EthtoolLayouts.offset(layout, "tx_pending"), wanted.transmit());
        });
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

  /// Applies a value until the returned handle is closed.
  SettingChange<T> change(EthtoolSocket socket, String name, T wanted) {
    T before = get(socket, name).orElseThrow(() -> unsupported(name));
    set(socket, name, wanted);
    return new SettingChange<>(before, former -> set(socket, name, former));
  }

  private void set(EthtoolSocket socket, String name, T wanted) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment structure = command(arena, layout.byteSize(), read);
      // Read first, so that the other fields are written back unchanged.
      if (!socket.query(arena, name, structure, description)) {
        throw unsupported(name);
      }
      structure.set(JAVA_INT, 0, set);
      encode.accept(structure, wanted);
      socket.change(
          arena, name, structure, "setting the " + description + " of " + name + " to " + wanted);
    }
  }

  private KernelException unsupported(String name) {
    return new KernelException(
        "ioctl",
        Errno.EOPNOTSUPP,
        "changing the " + description + " of " + name,
        "the driver does not support this setting");
  }
}
