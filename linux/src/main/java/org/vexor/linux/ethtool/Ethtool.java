package org.vexor.linux.ethtool;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.vexor.linux.ethtool.EthtoolSocket.command;
import static org.vexor.linux.ethtool.EthtoolSocket.word;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;

/// Queries and changes driver settings in the network namespace where it was opened. Thread-safe.
///
/// Queries need no privileges, and return an empty result if the driver does not support them.
/// Every method throws [KernelException] with ENODEV if the interface does not exist.
public final class Ethtool implements AutoCloseable {
  private final EthtoolSocket socket;

  private Ethtool(EthtoolSocket socket) {
    this.socket = socket;
  }

  /// Opens a handle in the calling thread's network namespace.
  ///
  /// @throws KernelException if the socket cannot be created
  public static Ethtool open() {
    return new Ethtool(new EthtoolSocket());
  }

  /// Returns the interface's driver.
  public Optional<DriverInfo> driver(String name) {
    try (Arena arena = Arena.ofConfined()) {
      StructLayout layout = EthtoolLayouts.DRVINFO;
      MemorySegment info = command(arena, layout.byteSize(), EthtoolLayouts.ETHTOOL_GDRVINFO);
      return socket.query(arena, name, info, "driver")
          ? Optional.of(
              new DriverInfo(
                  info.getString(EthtoolLayouts.offset(layout, "driver")),
                  info.getString(EthtoolLayouts.offset(layout, "version")),
                  info.getString(EthtoolLayouts.offset(layout, "fw_version")),
                  info.getString(EthtoolLayouts.offset(layout, "bus_info"))))
          : Optional.empty();
    }
  }

  /// Returns the interface's queue counts.
  public Optional<Channels> channels(String name) {
    return DriverSetting.QUEUES.get(socket, name);
  }

  /// Returns the interface's ring sizes.
  public Optional<Rings> rings(String name) {
    return DriverSetting.RING_SIZES.get(socket, name);
  }

  /// Returns the offloads and other features, in the kernel's order.
  public List<Offload> offloads(String name) {
    return OffloadTable.read(socket, name, "active");
  }

  /// Returns the names of the offloads that are configured, whether or not they are in effect.
  public List<String> requestedOffloads(String name) {
    return OffloadTable.read(socket, name, "requested").stream()
        .filter(Offload::active)
        .map(Offload::name)
        .toList();
  }

  /// Turns an offload on, permanently.
  public void requestOffload(String name, String offload) {
    OffloadTable.request(socket, name, offload);
  }

  /// Returns the queue of each entry in the RSS indirection table, or an empty array if there is
  /// none.
  public int[] indirection(String name) {
    try (Arena arena = Arena.ofConfined()) {
      StructLayout layout = EthtoolLayouts.RXFH_INDIR;
      MemorySegment head = command(arena, layout.byteSize(), EthtoolLayouts.ETHTOOL_GRXFHINDIR);
      if (!socket.query(arena, name, head, "size of the RSS table")) {
        return new int[0];
      }
      int slots = word(head, layout, "size");
      MemorySegment table =
          command(arena, layout.byteSize() + 4L * slots, EthtoolLayouts.ETHTOOL_GRXFHINDIR);
      table.set(JAVA_INT, EthtoolLayouts.offset(layout, "size"), slots);
      return slots != 0 && socket.query(arena, name, table, "RSS table")
          ? table.asSlice(layout.byteSize()).toArray(JAVA_INT)
          : new int[0];
    }
  }

  /// Closes the socket. Idempotent.
  @Override
  public void close() {
    socket.close();
  }
}
