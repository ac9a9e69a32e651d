package org.vexor.linux.tun;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// A TUN interface, through which this process exchanges IP packets with the kernel
/// (Documentation/networking/tuntap.rst). The interface disappears with its addresses and routes
/// when it is closed or the process ends.
///
/// One thread may read while another writes. Neither allocates.
public final class TunDevice implements AutoCloseable {
  /// The size of `struct virtio_net_hdr`, which precedes each packet if [#hasOffloads].
  public static final int OFFLOAD_HEADER_BYTES = 10;

  private static final long TUNSETIFF = 0x400454caL;
  private static final long TUNSETOFFLOAD = 0x400454d0L;
  private static final int TUN_F_CSUM_TSO4_TSO6 = 1 | 2 | 4;
  private static final int IFF_VNET_HDR = 0x4000;
  private static final int IFF_TUN = 0x0001;
  private static final int IFF_TUN_EXCL = 0x8000;

  /// Omits the 4-byte packet information header; the IP version identifies the protocol.
  private static final int IFF_NO_PI = 0x1000;

  /// struct ifreq: the name, then the flags.
  private static final int NAME_BYTES = 16;

  private static final int REQUEST_BYTES = 40;
  private static final int AT_FDCWD = -100;
  private static final int O_RDWR_NONBLOCK_CLOEXEC = 2 | 0x800 | 0x80000;

  private final FileDescriptor file;
  private final String name;
  private final boolean hasOffloads;

  private TunDevice(FileDescriptor file, String name, boolean hasOffloads) {
    this.hasOffloads = hasOffloads;
    this.file = file;
    this.name = name;
  }

  /// Opens a TUN interface in the calling thread's network namespace. A new one is down and has no
  /// addresses.
  ///
  /// @param namePattern the interface name; the kernel replaces `%d` with a free number
  /// @throws KernelException if TUN is unavailable, the name is in use or CAP_NET_ADMIN is missing
  public static TunDevice open(String namePattern) {
    return open(namePattern, 0);
  }

  /// Like [#open(String)], but never attaches to an existing persistent interface, whose
  /// configuration belongs to another program and would outlive this one.
  public static TunDevice create(String namePattern) {
    return open(namePattern, IFF_TUN_EXCL);
  }

  /// Like [#create], but takes over checksums and TCP segmentation from the kernel, if it allows.
  public static TunDevice createWithOffloads(String namePattern) {
    try {
      return open(namePattern, IFF_TUN_EXCL | IFF_VNET_HDR);
    } catch (KernelException _) {
      // Any cause other than the offloads recurs, and is reported.
      return create(namePattern);
    }
  }

  private static TunDevice open(String namePattern, int flags) {
    boolean hasOffloads = (flags & IFF_VNET_HDR) != 0;
    byte[] bytes = namePattern.getBytes(StandardCharsets.US_ASCII);
    if (bytes.length == 0 || bytes.length >= NAME_BYTES) {
      throw new IllegalArgumentException(
          "interface name '"
              + namePattern
              + "' must have 1 to "
              + (NAME_BYTES - 1)
              + " characters");
    }
    String what = "TUN interface " + namePattern;
    try (Arena arena = Arena.ofConfined()) {
      long number =
          Syscall.OPENAT.check(
              Syscall.OPENAT.call(
                  AT_FDCWD, arena.allocateFrom("/dev/net/tun").address(), O_RDWR_NONBLOCK_CLOEXEC),
              what,
              "load the module: modprobe tun; a container needs --device /dev/net/tun");
      FileDescriptor file = FileDescriptor.own(number, what);
      MemorySegment request = arena.allocate(REQUEST_BYTES, Long.BYTES);
      MemorySegment.copy(bytes, 0, request, JAVA_BYTE, 0, bytes.length);
      request.set(JAVA_SHORT, NAME_BYTES, (short) (IFF_TUN | IFF_NO_PI | flags));
      try {
        long attached = Syscall.IOCTL.call(file.number(), TUNSETIFF, request.address());
        long _ = Syscall.IOCTL.check(attached, what, remedy(attached));
        if (hasOffloads) {
          long enabled = Syscall.IOCTL.call(file.number(), TUNSETOFFLOAD, TUN_F_CSUM_TSO4_TSO6);
          long _ = Syscall.IOCTL.check(enabled, what, "");
        }
      } catch (KernelException e) {
        file.close();
        throw e;
      }
      return new TunDevice(file, request.getString(0, StandardCharsets.US_ASCII), hasOffloads);
    }
  }

  private static String remedy(long result) {
    return switch ((int) -result) {
      case Errno.EPERM -> "run as root or with CAP_NET_ADMIN";
      case Errno.EBUSY -> "an interface of this name exists; choose another name";
      default -> "";
    };
  }

  /// Returns the interface name.
  public String name() {
    return name;
  }

  /// Returns whether each read and write begins with a header, and may hold many TCP segments.
  public boolean hasOffloads() {
    return hasOffloads;
  }

  /// Returns the descriptor to poll for POLLIN, which remains owned by this object.
  public FileDescriptor file() {
    return file;
  }

  /// Reads one outbound packet from the kernel, without blocking.
  ///
  /// @return its length, or `-errno`; `-EAGAIN` if no packet is queued
  public int read(long address, int capacity) {
    return (int) Syscall.READ.call(file.number(), address, capacity);
  }

  /// Injects a packet into the kernel.
  ///
  /// @return its length, or `-errno`: EINVAL if it is not an IP packet, EIO while the interface is
  ///   down
  public int write(long address, int length) {
    return (int) Syscall.WRITE.call(file.number(), address, length);
  }

  /// Closes the descriptor, which deletes a non-persistent interface.
  @Override
  public void close() {
    file.close();
  }
}
