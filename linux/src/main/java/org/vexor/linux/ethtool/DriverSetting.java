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
    String what,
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
        words ->
            new Channels(
                word(words, layout, "max_rx"),
                word(words, layout, "max_tx"),
                word(words, layout, "max_combined"),
                word(words, layout, "rx_count"),
                word(words, layout, "tx_count"),
                word(words, layout, "combined_count")),
        (words, wanted) -> {
          words.set(JAVA_INT, EthtoolLayouts.offset(layout, "rx_count"), wanted.receive());
          words.set(JAVA_INT, EthtoolLayouts.offset(layout, "tx_count"), wanted.transmit());
          words.set(JAVA_INT, EthtoolLayouts.offset(layout, "combined_count"), wanted.combined());
        });
  }

  private static DriverSetting<Rings> ringSizes(StructLayout layout) {
    return new DriverSetting<>(
        "ring sizes",
        layout,
        EthtoolLayouts.ETHTOOL_GRINGPARAM,
        EthtoolLayouts.ETHTOOL_SRINGPARAM,
        words ->
            new Rings(
                word(words, layout, "rx_max_pending"),
                word(words, layout, "tx_max_pending"),
                word(words, layout, "rx_pending"),
                word(words, layout, "tx_pending")),
        (words, wanted) -> {
          words.set(JAVA_INT, EthtoolLayouts.offset(layout, "rx_pending"), wanted.receive());
          words.set(JAVA_INT, EthtoolLayouts.offset(layout, "tx_pending"), wanted.transmit());
        });
  }

  /// Returns the current value, or empty if the driver does not support it.
  Optional<T> of(EthtoolSocket socket, String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment words = command(arena, layout.byteSize(), read);
      return socket.ask(arena, name, words, what)
          ? Optional.of(decode.apply(words))
          : Optional.empty();
    }
  }

  /// Applies a value until the returned handle is closed.
  SettingChange<T> change(EthtoolSocket socket, String name, T wanted) {
    T before = of(socket, name).orElseThrow(() -> fixed(name));
    set(socket, name, wanted);
    return new SettingChange<>(before, former -> set(socket, name, former));
  }

  private void set(EthtoolSocket socket, String name, T wanted) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment words = command(arena, layout.byteSize(), read);
      // Read first, so that the other fields are written back unchanged.
      if (!socket.ask(arena, name, words, what)) {
        throw fixed(name);
      }
      words.set(JAVA_INT, 0, set);
      encode.accept(words, wanted);
      socket.change(arena, name, words, "setting the " + what + " of " + name + " to " + wanted);
    }
  }

  private KernelException fixed(String name) {
    return new KernelException(
        "ioctl",
        Errno.EOPNOTSUPP,
        "changing the " + what + " of " + name,
        "the driver does not support this setting");
  }
}
