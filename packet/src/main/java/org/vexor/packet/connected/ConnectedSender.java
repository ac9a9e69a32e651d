package org.vexor.packet.connected;

import java.lang.foreign.Arena;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SendBatch;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.BatchSender;

/// Sends the datagrams that a connected socket has staged, that is, queued in the shared send
/// buffer ([Staging]). Each datagram occupies a slot of that buffer, and the slots of a socket form
/// a linked list that ends with [Staging#NONE].
///
/// Consecutive datagrams of equal length are sent as one GSO message (UDP_SEGMENT), or individually
/// if that fails. If the socket buffer is full, the datagrams are dropped, because waiting would
/// delay all other sockets of the engine.
final class ConnectedSender {
  /// The maximum number of datagrams per sendmmsg call.
  private static final int BATCH_SIZE = 128;

  /// The maximum number of datagrams in a GSO message: UDP_MAX_SEGMENTS of kernels up to 6.8
  /// (linux/udp.h).
  private static final int MAX_GSO_SEGMENTS = 64;

  /// The maximum total payload of a GSO message. It is below 65507, because the message must fit in
  /// one IPv4 datagram.
  private static final int MAX_GSO_BYTES = 65_000;

  /// The largest datagram payload that is sent with GSO over IPv4. It fits an Ethernet MTU of 1500;
  /// larger segments fail on most paths.
  private static final int MAX_SEGMENT_BYTES_V4 = 1472;

  /// The same limit for IPv6, whose header is 20 bytes longer.
  private static final int MAX_SEGMENT_BYTES_V6 = 1452;

  /// GSO is disabled once [#gsoFailures] reaches this number, which indicates that the device or
  /// the kernel does not support it.
  private static final int MAX_GSO_FAILURES = 8;

  private final Staging staging;
  private final TrafficCounters counters;

  /// The sendmmsg batch. Its address family is irrelevant, because messages on a connected socket
  /// carry no address.
  private final SendBatch batch = new SendBatch(Arena.ofAuto(), BATCH_SIZE, AddressFamily.INET);

  /// The [Staging] slot of each datagram in the batch.
  private final int[] slots = new int[BATCH_SIZE];

  /// The number of datagrams in each message of the batch.
  private final int[] segmentCounts = new int[BATCH_SIZE];

  /// The number of errors that suggested a lack of GSO support. A successful GSO message resets it.
  private int gsoFailures;

  /// The number of messages in the batch.
  private int messageCount;

  ConnectedSender(Staging staging, TrafficCounters counters) {
    this.staging = staging;
    this.counters = counters;
  }

  /// Sends the staged datagrams of `socket`, and counts those that cannot be sent as dropped.
  ///
  /// @return the number that the kernel accepted
  int send(ConnectedSocket socket) {
    int sent = 0;
    int slot = socket.head;
    socket.head = Staging.NONE;
    socket.tail = Staging.NONE;
    while (slot != Staging.NONE && !socket.isClosed()) {
      int count = 0;
      for (; slot != Staging.NONE && count < BATCH_SIZE; slot = staging.next(slot)) {
        slots[count] = slot;
        batch.payload(count, staging.area(), staging.offset(slot), staging.length(slot));
        count++;
      }
      sent += send(socket, count);
    }
    drop(slot);
    return sent;
  }

  /// Counts the staged datagrams of a closed socket as dropped, from slot `first` to the end of the
  /// linked list.
  void drop(int first) {
    for (int slot = first; slot != Staging.NONE; slot = staging.next(slot)) {
      counters.dropped(DropReason.PORT_CLOSED, 1);
    }
  }

  /// Sends the first `count` datagrams of the batch, and counts those that fail as dropped. Returns
  /// the number that the kernel accepted.
  private int send(ConnectedSocket socket, int count) {
    int sent = 0;
    int index = 0;
    int gsoDisabledUntilIndex = 0;
    int pendingErrors = 0;
    while (index < count && !socket.isClosed()) {
      buildMessages(socket, index, count, gsoDisabledUntilIndex);
      // The number of messages that were sent, or the negated errno of the first message.
      int accepted = batch.send(socket.socket().number(), 0, messageCount);
      for (int message = 0; message < accepted; message++) {
        index = countSent(socket, message, index);
        sent += segmentCounts[message];
      }
      if (accepted > 0) {
        continue;
      }
      int errno = -accepted;
      if (mayBePendingError(errno) && pendingErrors++ == 0) {
        // The error is probably left over from an earlier datagram. The failed call has cleared it,
        // so report it and retry. This is done at most once per batch.
        socket.handler().failed(socket, errno);
      } else if (segmentCounts[0] > 1 && !isTemporary(errno)) {
        // A GSO message failed, so send its datagrams individually. The failure counts towards
        // disabling GSO if the errno means that GSO is unsupported, which `isOfJoining` tests.
        gsoFailures += BatchSender.isOfJoining(errno) ? 1 : 0;
        gsoDisabledUntilIndex = index + segmentCounts[0];
      } else {
        int lost = isTemporary(errno) ? count - index : 1;
        counters.dropped(dropReason(errno), lost);
        index += lost;
      }
    }
    if (index < count) {
      counters.dropped(DropReason.PORT_CLOSED, count - index);
    }
    return sent;
  }

  /// Groups the datagrams from index `from` (inclusive) to `count` (exclusive) into the messages of
  /// the batch. Datagrams before `gsoDisabledUntilIndex` each get a message of their own.
  private void buildMessages(
      ConnectedSocket socket, int from, int count, int gsoDisabledUntilIndex) {
    int maxSegmentBytes = socket.peer().isIpv4() ? MAX_SEGMENT_BYTES_V4 : MAX_SEGMENT_BYTES_V6;
    messageCount = 0;
    int index = from;
    while (index < count) {
      int segments =
          index < gsoDisabledUntilIndex ? 1 : gsoRunLength(index, count, maxSegmentBytes);
      batch.messageConnected(messageCount, index, segments);
      if (segments > 1) {
        batch.segment(messageCount, staging.length(slots[index]));
      }
      segmentCounts[messageCount++] = segments;
      index += segments;
    }
  }

  /// Returns how many datagrams, starting at `index`, can be sent as one GSO message. All must have
  /// the same length, except that the last may be shorter.
  private int gsoRunLength(int index, int end, int maxSegmentBytes) {
    int length = staging.length(slots[index]);
    if (gsoFailures >= MAX_GSO_FAILURES || length == 0 || length > maxSegmentBytes) {
      return 1;
    }
    int count = 1;
    int totalBytes = length;
    int lastLength = length;
    while (index + count < end && count < MAX_GSO_SEGMENTS && lastLength == length) {
      lastLength = staging.length(slots[index + count]);
      totalBytes += lastLength;
      if (lastLength == 0 || lastLength > length || totalBytes > MAX_GSO_BYTES) {
        return count;
      }
      count++;
    }
    return count;
  }

  /// Adds the datagrams of a sent message, the first of which is at index `from`, to the counters.
  ///
  /// @return the index of the first datagram of the next message
  private int countSent(ConnectedSocket socket, int message, int from) {
    int count = segmentCounts[message];
    for (int i = from; i < from + count; i++) {
      int bytes = staging.length(slots[i]);
      counters.sent(bytes);
      socket.countSent();
    }
    if (count > 1) {
      gsoFailures = 0;
    }
    return from + count;
  }

  /// Returns whether the error may be the socket's pending error, caused by an earlier datagram.
  private static boolean mayBePendingError(int errno) {
    return switch (errno) {
      case Errno.ECONNREFUSED, Errno.EHOSTUNREACH, Errno.ENETUNREACH -> true;
      default -> false;
    };
  }

  /// Returns whether the error is temporary: a lack of buffer space, or an interrupted call.
  private static boolean isTemporary(int errno) {
    return switch (errno) {
      case Errno.EAGAIN, Errno.EINTR, Errno.ENOBUFS, Errno.ENOMEM -> true;
      default -> false;
    };
  }

  private static DropReason dropReason(int errno) {
    return switch (errno) {
      case Errno.EMSGSIZE -> DropReason.SEND_TOO_LARGE;
      case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EADDRNOTAVAIL ->
          DropReason.SEND_UNREACHABLE;
      default -> DropReason.SEND_REFUSED;
    };
  }
}
