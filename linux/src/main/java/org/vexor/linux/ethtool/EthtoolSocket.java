package org.vexor.linux.ethtool;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.nio.charset.StandardCharsets;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// Sends SIOCETHTOOL ioctls to an interface's driver. Thread-safe.
final class EthtoolSocket implements AutoCloseable {
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;

  private final FileDescriptor socket;

  EthtoolSocket() {
    String what = "ethtool socket";
    socket =
        FileDescriptor.own(
            Syscall.SOCKET.check(Syscall.SOCKET.call(AF_INET, SOCK_DGRAM_CLOEXEC, 0), what), what);
  }

  /// Allocates a zeroed ethtool structure with the command in its first word.
  static MemorySegment command(Arena arena, long bytes, int command) {
    MemorySegment structure = arena.allocate(bytes, Long.BYTES);
    structure.set(JAVA_INT, 0, command);
    return structure;
  }

  static int word(MemorySegment structure, StructLayout layout, String field) {
    return structure.get(JAVA_INT, EthtoolLayouts.offset(layout, field));
  }

  /// Runs a get command, and returns false if the driver does not support it.
  boolean query(Arena arena, String name, MemorySegment structure, String what) {
    long result = call(arena, name, structure);
    if (result == -Errno.EOPNOTSUPP || result == -Errno.EINVAL) {
      return false;
    }
    Syscall.IOCTL.check(result, "querying the " + what + " of interface " + name);
    return true;
  }

  /// Runs a set command.
  void change(Arena arena, String name, MemorySegment structure, String what) {
    long result = call(arena, name, structure);
    String remedy = result == -Errno.EPERM ? "run as root or with CAP_NET_ADMIN" : "";
    Syscall.IOCTL.check(result, what, remedy);
  }

  private long call(Arena arena, String name, MemorySegment structure) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0 || bytes.length >= EthtoolLayouts.IFNAMSIZ) {
      return -Errno.ENODEV;
    }
    MemorySegment request = arena.allocate(EthtoolLayouts.IFREQ);
    MemorySegment.copy(bytes, 0, request, JAVA_BYTE, 0, bytes.length);
    request.set(
        JAVA_LONG, EthtoolLayouts.offset(EthtoolLayouts.IFREQ, "ifr_data"), structure.address());
    return Syscall.IOCTL.call(socket.number(), EthtoolLayouts.SIOCETHTOOL, request.address());
  }

  @Override
  public void close() {
    socket.close();
  }
}
