package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// The system calls that set up an AF_XDP socket, with a suggested fix for each failure.
final class SocketCalls {
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;

  private SocketCalls() {}

  static FileDescriptor socket() {
    long result = Syscall.SOCKET.call(XdpLayouts.AF_XDP, SOCK_RAW | SOCK_CLOEXEC, 0);
    String remedy =
        switch ((int) -result) {
          case Errno.EPERM ->
              "run as root or with CAP_NET_RAW in the user namespace that owns this network"
                  + " namespace";
          case Errno.EAFNOSUPPORT ->
              "run a kernel built with CONFIG_XDP_SOCKETS; under systemd, add AF_XDP to"
                  + " RestrictAddressFamilies=";
          default -> "";
        };
    return FileDescriptor.own(
        Syscall.SOCKET.check(result, "AF_XDP socket", remedy), "AF_XDP socket");
  }

  static void setInt(FileDescriptor socket, int level, int option, int value, String what) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment word = arena.allocateFrom(JAVA_INT, value);
      Syscall.SETSOCKOPT.check(set(socket, level, option, word), what + " = " + value);
    }
  }

  static long set(FileDescriptor socket, int level, int option, MemorySegment value) {
    return Syscall.SETSOCKOPT.call(
        socket.number(), level, option, value.address(), value.byteSize());
  }

  /// Reads an option into `value` and returns its length, which is shorter on old kernels.
  static int get(FileDescriptor socket, int option, MemorySegment value, String what) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment length = arena.allocateFrom(JAVA_INT, (int) value.byteSize());
      Syscall.GETSOCKOPT.check(
          Syscall.GETSOCKOPT.call(
              socket.number(), XdpLayouts.SOL_XDP, option, value.address(), length.address()),
          what);
      return length.get(JAVA_INT, 0);
    }
  }

  static void register(FileDescriptor socket, Umem umem) {
    try (Arena arena = Arena.ofConfined()) {
      var layout = XdpLayouts.XDP_UMEM_REG_LAYOUT;
      MemorySegment request = arena.allocate(layout);
      long bytes = umem.segment().byteSize();
      request.set(JAVA_LONG, XdpLayouts.offset(layout, "addr"), umem.segment().address());
      request.set(JAVA_LONG, XdpLayouts.offset(layout, "len"), bytes);
      request.set(JAVA_INT, XdpLayouts.offset(layout, "chunk_size"), umem.frameBytes());
      Syscall.SETSOCKOPT.check(
          set(socket, XdpLayouts.SOL_XDP, XdpLayouts.XDP_UMEM_REG, request),
          "registering a UMEM of " + bytes + " bytes",
          "raise the locked memory limit: ulimit -l "
              + (bytes / 1024 + 1024)
              + " (systemd: LimitMEMLOCK=), grant CAP_IPC_LOCK, or use fewer frames");
    }
  }

  static String bindRemedy(int errno) {
    return switch (errno) {
      case Errno.EBUSY ->
          "another AF_XDP socket is bound to this queue; stop its process, or use"
              + " another queue";
      case Errno.EINVAL ->
          "use a queue that the interface has (ethtool -l IF); zero-copy also needs an MTU of at most 3000";
      case Errno.EOPNOTSUPP -> "use copy mode: the driver does not support zero-copy";
      default -> "";
    };
  }
}
