package org.vexor.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// Attaches an XDP program to an interface. The link is not pinned, so the kernel detaches it on
/// close or when the process ends for any reason.
public final class XdpLink implements AutoCloseable {
  private final FileDescriptor file;

  private XdpLink(FileDescriptor file) {
    this.file = file;
  }

  /// Attaches `program`. Never replaces another program.
  ///
  /// @param interfaceIndex in the calling thread's network namespace
  /// @throws KernelException EBUSY or EEXIST if another program is attached (the message has its
  ///   id), EOPNOTSUPP if the driver has no native XDP, ERANGE if the MTU is too large
  public static XdpLink attach(BpfProgram program, int interfaceIndex, XdpMode mode) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attribute = arena.allocate(Bpf.ATTRIBUTE_BYTES, Long.BYTES);
      attribute.set(JAVA_INT, Bpf.Link.PROG_FD, program.file().number());
      attribute.set(JAVA_INT, Bpf.Link.TARGET_IFINDEX, interfaceIndex);
      attribute.set(JAVA_INT, Bpf.Link.ATTACH_TYPE, Bpf.BPF_XDP);
      attribute.set(JAVA_INT, Bpf.Link.FLAGS, mode.flags());
      long result = Bpf.call(Bpf.BPF_LINK_CREATE, attribute);
      String what = "XDP program on interface " + interfaceIndex + " (" + mode + ")";
      if (Syscall.isError(result)) {
        throw attachFailure((int) -result, interfaceIndex, "attaching " + what);
      }
      return new XdpLink(FileDescriptor.own(result, what));
    }
  }

  private static KernelException attachFailure(int errno, int interfaceIndex, String what) {
    return switch (errno) {
      case Errno.EBUSY, Errno.EEXIST -> {
        Optional<AttachedXdp> foreign = AttachedXdp.query(interfaceIndex);
        String conflict =
            foreign
                .map(
                    xdp ->
                        "program id "
                            + xdp.programId()
                            + ProgramInfo.byId(xdp.programId())
                                .map(info -> " (" + info.name() + ")")
                                .orElse("")
                            + " is already attached, "
                            + xdp.mode())
                .orElse("another XDP program is already attached");
        yield new KernelException(
            "bpf",
            errno,
            what + ": " + conflict,
            "bpftool prog show id "
                + foreign.map(AttachedXdp::programId).orElse(0)
                + " shows its owner; stop that program, or use another interface");
      }
      case Errno.EOPNOTSUPP ->
          new KernelException("bpf", errno, what, "use generic mode: the driver has no native XDP");
      case Errno.ERANGE ->
          new KernelException(
              "bpf",
              errno,
              what,
              "lower the MTU (ip link set dev IF mtu 1500) or use the generic mode");
      default -> new KernelException("bpf", errno, what, "");
    };
  }

  /// Returns the link's descriptor, which remains owned by this object.
  public FileDescriptor file() {
    return file;
  }

  /// Detaches the program.
  @Override
  public void close() {
    file.close();
  }
}
