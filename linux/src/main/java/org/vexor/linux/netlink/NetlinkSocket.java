package org.vexor.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Supplier;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// A netlink(7) socket in the network namespace where it was opened. Requests block and throw
/// [KernelException], so it is not for the packet path. Not thread-safe.
final class NetlinkSocket implements AutoCloseable {
  static final int NETLINK_ROUTE = 0;
  static final int NETLINK_GENERIC = 16;

  static final int NLM_F_REQUEST = 1;
  static final int NLM_F_ACK = 4;
  static final int NLM_F_DUMP = 0x300;
  static final int NLM_F_CREATE = 0x400;

  static final int MSG_DONTWAIT = 0x40;
  private static final int MSG_TRUNC = 0x20;
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVTIMEO = 20;

  /// sockaddr_nl: family 0:2, port 4:4, groups 8:4.
  private static final int NAME_BYTES = 12;

  private static final int NAME_PORT = 4;
  private static final int NAME_GROUPS = 8;

  /// A dump is retried this often if concurrent changes interrupt it.
  private static final int DUMP_ATTEMPTS = 8;

  /// The kernel puts at most 32 KiB of a dump into a datagram (netlink_recvmsg caps
  /// max_recvmsg_len).
  private static final int BUFFER_BYTES = 1 << 16;

  /// The receive timeout for a response.
  private static final long RESPONSE_TIMEOUT_SECONDS = 5;

  private final FileDescriptor descriptor;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment buffer = arena.allocate(BUFFER_BYTES, 8);

  /// The sender's sockaddr_nl, followed by its length.
  private final MemorySegment sender = arena.allocate(NAME_BYTES + 4, 8);

  private int sequence;

  private NetlinkSocket(FileDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  /// Opens and binds a socket.
  ///
  /// @param groups the RTMGRP_ bits to subscribe to, or 0
  static NetlinkSocket open(int protocol, int groups) {
    String what = "netlink socket of protocol " + protocol;
    long number =
        Syscall.SOCKET.check(Syscall.SOCKET.call(AF_NETLINK, SOCK_RAW_CLOEXEC, protocol), what);
    NetlinkSocket socket = new NetlinkSocket(FileDescriptor.own(number, what));
    try {
      socket.bind(groups, what);
      return socket;
    } catch (KernelException e) {
      socket.close();
      throw e;
    }
  }

  private void bind(int groups, String what) {
    sender.set(JAVA_INT, 0, AF_NETLINK);
    sender.set(JAVA_INT, NAME_GROUPS, groups);
    int number = descriptor.number();
    long _ = Syscall.BIND.check(Syscall.BIND.call(number, sender.address(), NAME_BYTES), what);
    buffer.set(JAVA_LONG, 0, RESPONSE_TIMEOUT_SECONDS);
    buffer.set(JAVA_LONG, 8, 0);
    long _ =
        Syscall.SETSOCKOPT.check(
            Syscall.SETSOCKOPT.call(number, SOL_SOCKET, SO_RCVTIMEO, buffer.address(), 16), what);
  }

  FileDescriptor file() {
    return descriptor;
  }

  /// Returns all messages of a dump, retrying while the kernel reports it as interrupted.
  List<Message> dump(Request request) {
    return retryUntilConsistent(request, () -> exchange(request));
  }

  /// Sends a request and returns the messages that precede its acknowledgement.
  List<Message> request(Request request) {
    try {
      return exchange(request).messages();
    } catch (KernelException e) {
      throw explainIpv6(request, e);
    }
  }

  /// Replaces the fix of an error that means that IPv6 is off. The kernel reports `disable_ipv6` as
  /// EACCES, and a missing capability as EPERM.
  private static KernelException explainIpv6(Request request, KernelException error) {
    String remedy =
        switch (error.errno()) {
          case Errno.EACCES ->
              "IPv6 is disabled; set net.ipv6.conf.all.disable_ipv6=0 with sysctl, or use only IPv4";
          case Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT ->
              "boot a kernel with IPv6 and without ipv6.disable=1, or use only IPv4";
          default -> "";
        };
    return request.isIpv6() && !remedy.isEmpty() && error.call().equals("netlink")
        ? new KernelException(error.call(), error.errno(), request.toString(), remedy)
        : error;
  }

  static List<Message> retryUntilConsistent(Request request, Supplier<Response> dump) {
    for (int attempt = 0; attempt < DUMP_ATTEMPTS; attempt++) {
      Response response = dump.get();
      if (!response.isInterrupted()) {
        return response.messages();
      }
    }
    // libmnl also reports NLM_F_DUMP_INTR as EINTR.
    throw new KernelException(
        "netlink",
        Errno.EINTR,
        request + " was interrupted by concurrent changes " + DUMP_ATTEMPTS + " times",
        "retry later; `ip monitor` shows the changes");
  }

  private Response exchange(Request request) {
    String what = request.toString();
    byte[] bytes = request.encode(++sequence);
    MemorySegment.copy(MemorySegment.ofArray(bytes), 0, buffer, 0, bytes.length);
    long _ =
        Syscall.SENDTO.check(
            Syscall.SENDTO.call(descriptor.number(), buffer.address(), bytes.length, 0, 0, 0),
            what);
    Response response = new Response(what, sequence);
    boolean last = false;
    while (!last) {
      long length = receive(0);
      // An expired SO_RCVTIMEO shows as EAGAIN; report it as a timeout.
      long _ = Syscall.RECVFROM.check(length == -Errno.EAGAIN ? -Errno.ETIMEDOUT : length, what);
      for (Message message : messages((int) length)) {
        last |= response.accept(message);
      }
    }
    return response;
  }

  /// Receives one datagram into the buffer, for [#messages]. Blocks unless `flags` has
  /// MSG_DONTWAIT.
  ///
  /// @return its length, 0 if it is not from the kernel, or `-errno`: EAGAIN if nothing is queued,
  ///   ENOBUFS if events were lost, EMSGSIZE if it was truncated
  long receive(int flags) {
    while (true) {
      sender.set(JAVA_INT, NAME_BYTES, NAME_BYTES);
      long length =
          Syscall.RECVFROM.call(
              descriptor.number(),
              buffer.address(),
              BUFFER_BYTES,
              flags | MSG_TRUNC,
              sender.address(),
              sender.address() + NAME_BYTES);
      if (length == -Errno.EINTR) {
        continue;
      }
      if (length < 0) {
        return length;
      }
      if (sender.get(JAVA_INT, NAME_PORT) != 0) {
        return 0; // from another process, so not trustworthy
      }
      return length > BUFFER_BYTES ? -Errno.EMSGSIZE : length;
    }
  }

  /// Parses the datagram that [#receive] has just returned.
  List<Message> messages(int length) {
    byte[] copy = new byte[length];
    MemorySegment.copy(buffer, 0, MemorySegment.ofArray(copy), 0, length);
    return Message.split(new Bytes(copy));
  }

  @Override
  public void close() {
    descriptor.close();
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
