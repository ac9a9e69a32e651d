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

/// A network interface whose other end is this program: IP packets that the kernel sends by it are
/// read here, and what is written here comes in by it (Documentation/networking/tuntap.rst). It
/// goes with its descriptor, and its addresses and routes go with it, however the program ends.
///
/// Threading: one reader and one writer at a time. Reading and writing allocate nothing.
public final class TunDevice implements AutoCloseable {
  private static final long TUNSETIFF = 0x400454caL;
  private static final int IFF_TUN = 0x0001;
  private static final int IFF_TUN_EXCL = 0x8000;

  /// No header of four bytes in front of each packet: the packet says which IP it is.
  private static final int IFF_NO_PI = 0x1000;

  /// struct ifreq: the name, then the flags.
  private static final int NAME_BYTES = 16;

  private static final int REQUEST_BYTES = 40;
  private static final int AT_FDCWD = -100;
  private static final int O_RDWR_NONBLOCK_CLOEXEC = 2 | 0x800 | 0x80000;

  private final FileDescriptor file;
  private final String name;

  private TunDevice(FileDescriptor file, String name) {
    this.file = file;
    this.name = name;
  }

  /// Makes one in the network namespace of this thread. It is down and has no addresses.
  ///
  /// @param wanted its name; with `%d` in it the kernel fills in a free number
  /// @throws KernelException when the kernel has no such devices, the name is taken, or
  ///   CAP_NET_ADMIN is missing
  public static TunDevice open(String wanted) {
    return open(wanted, 0);
  }

  /// Like [#open(String)], but never attaches to an existing persistent interface, whose
  /// configuration belongs to another program and would outlive this one.
  public static TunDevice create(String wanted) {
    return open(wanted, IFF_TUN_EXCL);
  }

  private static TunDevice open(String wanted, int flags) {
    byte[] bytes = wanted.getBytes(StandardCharsets.US_ASCII);
    if (bytes.length == 0 || bytes.length >= NAME_BYTES) {
      throw new IllegalArgumentException(
          "interface name '" + wanted + "' must have 1 to " + (NAME_BYTES - 1) + " characters");
    }
    String what = "TUN interface " + wanted;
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
        long made = Syscall.IOCTL.call(file.number(), TUNSETIFF, request.address());
        long _ = Syscall.IOCTL.check(made, what, remedy(made));
      } catch (KernelException e) {
        file.close();
        throw e;
      }
      return new TunDevice(file, request.getString(0, StandardCharsets.US_ASCII));
    }
  }

  private static String remedy(long result) {
    return switch ((int) -result) {
      case Errno.EPERM -> "run as root or with CAP_NET_ADMIN";
      case Errno.EBUSY -> "an interface of this name exists; choose another name";
      default -> "";
    };
  }

  /// What the kernel calls it.
  public String name() {
    return name;
  }

  /// To wait at for POLLIN; it stays owned by this.
  public FileDescriptor file() {
    return file;
  }

  /// Takes the next packet that the kernel sent, without waiting.
  ///
  /// @return its length; `-EAGAIN` when there is none
  public int read(long address, int capacity) {
    return (int) Syscall.READ.call(file.number(), address, capacity);
  }

  /// Hands a packet to the kernel.
  ///
  /// @return its length, or `-errno`: EINVAL for what is no IP packet, EIO while the interface is
  ///   down
  public int write(long address, int length) {
    return (int) Syscall.WRITE.call(file.number(), address, length);
  }

  /// Takes the interface away.
  @Override
  public void close() {
    file.close();
  }
}
