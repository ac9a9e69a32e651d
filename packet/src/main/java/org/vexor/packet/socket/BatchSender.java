package org.vexor.packet.socket;

import java.lang.foreign.Arena;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SendBatch;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.LinkLocalCheck;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.SendRing;

/// Sends the datagrams of a [SendRing] with sendmmsg(2), directly from the ring's memory.
///
/// Up to 64 consecutive datagrams with the same length and addresses (the last may be shorter) are
/// sent as one GSO message (UDP_SEGMENT), which traverses the kernel's stack once. If the kernel
/// rejects that message, its datagrams are retried individually. A datagram that cannot be sent is
/// dropped and counted under a [DropReason]. After a transient error, such as a full socket buffer,
/// the remaining datagrams stay in the ring.
///
/// Not thread-safe. Does not allocate.
public final class BatchSender {
  private static final int BATCH_SIZE = 128;

  /// The maximum number of datagrams in a GSO message. This is the value of UDP_MAX_SEGMENTS
  /// (linux/udp.h) up to Linux 6.8; later kernels allow 128.
  private static final int MAX_GSO_SEGMENTS = 64;

  /// The maximum total payload of a GSO message. The kernel's limit is the maximum payload of one
  /// UDP datagram, which is 65,507 bytes for IPv4.
  private static final int MAX_GSO_BYTES = 65_000;

  /// The largest IPv4 payload that is sent with GSO. It fits an Ethernet MTU of 1500; larger
  /// segments fail on most paths.
  private static final int MAX_SEGMENT_BYTES_V4 = 1472;

  /// The largest IPv6 payload that is sent with GSO, for the same MTU.
  private static final int MAX_SEGMENT_BYTES_V6 = 1452;

  /// GSO is disabled after this many GSO messages have failed with EIO or EINVAL without a
  /// successful one in between. These errors indicate that the device or the kernel does not
  /// support GSO.
  private static final int MAX_GSO_FAILURES = 8;

  private final BoundSocket socket;
  private final SendRing ring;
  private final TrafficCounters counters;
  private final SendBatch batch;
  private final LinkLocalCheck linkLocalCheck = new LinkLocalCheck();

  /// The number of datagrams in each message of the current batch.
  private final int[] segmentCounts = new int[BATCH_SIZE];

  private final int maxSegmentBytes;

  /// Whether the socket is an IPv4 socket.
  private final boolean ipv4;

  /// The number of datagrams at the head of the ring to send individually, because their GSO
  /// message failed.
  private int noGsoCount;

  private int gsoFailures;

  /// Whether a send has failed with an error that an earlier datagram may have left pending on the
  /// socket. [#takePendingError] clears this flag.
  private boolean sawPendingError;

  /// Whether IP_RECVERR is set, so that a send can fail with the pending error of any earlier
  /// datagram.
  private boolean recvErrEnabled;

  /// Whether the message at the head of the ring is being retried after an error that may belong to
  /// an earlier datagram.
  private boolean isRetrying;

  public BatchSender(BoundSocket socket, SendRing ring, TrafficCounters counters) {
    this.socket = socket;
    this.ring = ring;
    this.counters = counters;
    ipv4 = socket.family() == AddressFamily.INET;
    maxSegmentBytes = ipv4 ? MAX_SEGMENT_BYTES_V4 : MAX_SEGMENT_BYTES_V6;
    batch = new SendBatch(Arena.ofAuto(), BATCH_SIZE, socket.family());
  }

  /// Sends as many queued datagrams as possible.
  ///
  /// @return the number of datagrams that the kernel accepted
  public int flush() {
    int sent = 0;
    while (ring.size() > 0) {
      int messageCount = prepareMessages();
      if (messageCount == 0) {
        drop(DropReason.SEND_UNREACHABLE);
        continue;
      }
      int result = batch.send(socket.number(), 0, messageCount);
      for (int message = 0; message < result; message++) {
        sent += completeMessage(message);
      }
      if (result <= 0 && !handleSendError(-result)) {
        break;
      }
    }
    return sent;
  }

  /// Returns and clears the flag that a send has failed with an error that an earlier datagram may
  /// have left pending on the socket, such as ECONNREFUSED after an ICMP error.
  boolean takePendingError() {
    boolean result = sawPendingError;
    sawPendingError = false;
    return result;
  }

  /// Records whether IP_RECVERR is set. If it is, a send that fails with a non-transient error is
  /// retried once, because the error may belong to an earlier datagram.
  void recvErrEnabled(boolean enabled) {
    recvErrEnabled = enabled;
  }

  /// Builds messages for up to [#BATCH_SIZE] datagrams at the head of the ring, stopping at the
  /// first datagram with an unusable destination.
  ///
  /// @return the number of messages
  private int prepareMessages() {
    int datagramCount = Math.min(ring.size(), BATCH_SIZE);
    int messageCount = 0;
    int index = 0;
    while (index < datagramCount && isSendable(ring.slot(index))) {
      int count = gsoRunLength(index, datagramCount);
      for (int i = index; i < index + count; i++) {
        int slot = ring.slot(i);
        batch.payload(i, ring.segment(), ring.offset(slot), ring.length(slot));
      }
      int firstSlot = ring.slot(index);
      boolean _ =
          batch.message(
              messageCount,
              index,
              count,
              ring.high(firstSlot),
              ring.low(firstSlot),
              ring.port(firstSlot));
      if (count > 1) {
        batch.segment(messageCount, ring.length(firstSlot));
      }
      if (hasExplicitSource(firstSlot)) {
        batch.from(messageCount, ring.fromHigh(firstSlot), ring.fromLow(firstSlot));
      }
      segmentCounts[messageCount++] = count;
      index += count;
    }
    return messageCount;
  }

  /// Returns whether the destination has a non-zero port, the socket's address family and an
  /// unambiguous interface.
  private boolean isSendable(int slot) {
    return ring.port(slot) != 0
        && Endpoint.isIpv4(ring.high(slot), ring.low(slot)) == ipv4
        && !linkLocalCheck.isAmbiguous(ring.high(slot));
  }

  /// Returns how many consecutive datagrams, starting at position `index` in the ring and ending
  /// before position `end`, can be sent as one message. The result is 1 if GSO cannot be used.
  private int gsoRunLength(int index, int end) {
    int firstSlot = ring.slot(index);
    int length = ring.length(firstSlot);
    if (index < noGsoCount
        || gsoFailures >= MAX_GSO_FAILURES
        || length == 0
        || length > maxSegmentBytes) {
      return 1;
    }
    int count = 1;
    int totalBytes = length;
    int lastLength = length;
    while (index + count < end && count < MAX_GSO_SEGMENTS && lastLength == length) {
      int slot = ring.slot(index + count);
      lastLength = ring.length(slot);
      totalBytes += lastLength;
      if (lastLength == 0
          || lastLength > length
          || totalBytes > MAX_GSO_BYTES
          || !sameAddresses(firstSlot, slot)) {
        return count;
      }
      count++;
    }
    return count;
  }

  private boolean sameAddresses(int a, int b) {
    return ring.low(a) == ring.low(b)
        && ring.port(a) == ring.port(b)
        && ring.high(a) == ring.high(b)
        && ring.fromLow(a) == ring.fromLow(b)
        && ring.fromHigh(a) == ring.fromHigh(b);
  }

  private boolean hasExplicitSource(int slot) {
    return (ring.fromHigh(slot) | ring.fromLow(slot)) != 0;
  }

  /// Adds the datagrams of a sent message to the counters, and removes them from the ring. Returns
  /// the number of datagrams.
  private int completeMessage(int message) {
    isRetrying = false;
    int count = segmentCounts[message];
    for (int i = 0; i < count; i++) {
      counters.sent(ring.length(ring.slot(i)));
    }
    if (count > 1) {
      gsoFailures = 0;
    }
    pop(count);
    return count;
  }

  /// Handles the failure of the message at the head of the ring, and returns whether to continue
  /// sending.
  private boolean handleSendError(int errno) {
    if (isTransient(errno)) {
      return false;
    }
    if (errno == Errno.ECONNREFUSED || (recvErrEnabled && !isRetrying)) {
      // This may be the pending error of an earlier datagram. The failed call has cleared it, so
      // retry.
      sawPendingError = true;
      isRetrying = true;
      return true;
    }
    isRetrying = false;
    if (hasExplicitSource(ring.slot(0)) && isSourceAddressError(errno)) {
      // The source address may not be a local address: retry with the default source address.
      for (int i = 0; i < segmentCounts[0]; i++) {
        ring.forgetFrom(ring.slot(i));
      }
      return true;
    }
    if (segmentCounts[0] > 1) {
      gsoFailures += isOfJoining(errno) ? 1 : 0;
      noGsoCount = segmentCounts[0];
    } else {
      drop(dropReason(errno));
    }
    return true;
  }

  /// Returns whether an errno indicates that GSO is unsupported: no checksum offload on the device
  /// (EIO), or no support in the kernel (EINVAL).
  public static boolean isOfJoining(int errno) {
    return errno == Errno.EIO || errno == Errno.EINVAL;
  }

  /// Returns whether an errno may have been caused by a non-local source address.
  private static boolean isSourceAddressError(int errno) {
    return errno == Errno.EINVAL || dropReason(errno) == DropReason.SEND_UNREACHABLE;
  }

  private static boolean isTransient(int errno) {
    return switch (errno) {
      case 0, Errno.EAGAIN, Errno.EINTR, Errno.ENOBUFS, Errno.ENOMEM -> true;
      default -> false;
    };
  }

  /// Maps the errno of a failed send to a drop reason.
  static DropReason dropReason(int errno) {
    return switch (errno) {
      case Errno.EMSGSIZE -> DropReason.SEND_TOO_LARGE;
      case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EAFNOSUPPORT, Errno.EADDRNOTAVAIL ->
          DropReason.SEND_UNREACHABLE;
      default -> DropReason.SEND_REFUSED;
    };
  }

  private void drop(DropReason dropReason) {
    counters.dropped(dropReason, 1);
    pop(1);
  }

  private void pop(int count) {
    ring.pop(count);
    noGsoCount = Math.max(0, noGsoCount - count);
  }
}
