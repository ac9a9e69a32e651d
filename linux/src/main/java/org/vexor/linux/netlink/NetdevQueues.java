package org.vexor.linux.netlink;

import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;

/// Finds the queues of an interface that have an AF_XDP socket of any process, with queue-get of
/// the generic netlink family `netdev` (linux/netdev.h, Linux 6.14).
public final class NetdevQueues {
  private static final byte NETDEV_CMD_QUEUE_GET = 10;
  private static final int NETDEV_A_QUEUE_ID = 1;
  private static final int NETDEV_A_QUEUE_IFINDEX = 2;
  private static final int NETDEV_A_QUEUE_XSK = 7;

  private NetdevQueues() {}

  /// Queries an interface in the calling thread's network namespace. Needs no privileges.
  ///
  /// @return the queue numbers in ascending order; always empty before Linux 6.14 and while the
  ///   interface is down
  public static List<Integer> withAfXdp(int interfaceIndex) {
    try (NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_GENERIC, 0)) {
      int family = NetdevFeatures.family(socket);
      if (family == 0) {
        return List.of();
      }
      Request request =
          new Request("queues of interface " + interfaceIndex, family, NetlinkSocket.NLM_F_DUMP)
              .header(NETDEV_CMD_QUEUE_GET, (byte) 1, (byte) 0, (byte) 0)
              .attribute(NETDEV_A_QUEUE_IFINDEX, interfaceIndex);
      return socket.dump(request).stream()
          .filter(message -> message.type() == family)
          .flatMap(message -> parse(message.body()).stream())
          .distinct()
          .sorted()
          .toList();
    } catch (KernelException e) {
      // EOPNOTSUPP or EINVAL: the kernel has the family, but not this command.
      return List.of();
    }
  }

  /// Returns the queue's number if it has an AF_XDP socket.
  static Optional<Integer> parse(Bytes body) {
    Bytes attributes = body.after(NetdevFeatures.GENERIC_HEADER_BYTES);
    return attributes
        .attribute(NETDEV_A_QUEUE_XSK)
        .flatMap(_ -> attributes.attribute(NETDEV_A_QUEUE_ID))
        .filter(id -> id.length() >= Integer.BYTES)
        .map(id -> id.s32(0));
  }
}
