package org.vexor.packet.socket;

import java.lang.foreign.Arena;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SendBatch;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.SendRing;

/// Sends the datagrams of a [SendRing] in place with sendmmsg(2).
///
/// Up to 64 consecutive datagrams with the same length and destination (the last may be shorter)
/// are sent as one GSO message (UDP_SEGMENT), which traverses the kernel's stack once. If that
/// fails, they are retried individually. A datagram that fails is dropped and counted by its errno.
/// If the socket buffer is full, the rest stay in the ring.
///
/// Not thread-safe. Does not allocate.
public final class BatchSender {
  private static final int BATCH = 128;

  /// UDP_MAX_SEGMENTS up to Linux 6.8 (linux/udp.h); later kernels allow 128.
  private static final int JOINED = 64;

  /// Below 65507, because a GSO message must fit in one IPv4 datagram.
  private static final int JOINED_BYTES = 65_000;

  /// Fits an Ethernet MTU of 1500. Larger segments fail on most paths.
  private static final int SEGMENT_BYTES_V4 = 1472;

  private static final int SEGMENT_BYTES_V6 = 1452;

  /// GSO is disabled after this many consecutive failures, which indicate a device without checksum
  /// offload.
  private static final int REFUSALS = 8;

  private final BoundSocket socket;
  private final SendRing ring;
  private final TrafficCounters counters;
  private final SendBatch batch;
  private final int[] joined = new int[BATCH];
  private final int segmentBytes;
  private final boolean ipv4;

  /// The number of datagrams at the head to send individually, because their GSO message failed.
  private int apart;

  private int refusals;
  private boolean reported;

  /// Whether IP_RECVERR is set, so that a send can fail with the pending error of any earlier
  /// datagram.
  private boolean othersReported;

  /// Whether the datagram at the head has already been retried.
  private boolean again;

  public BatchSender(BoundSocket socket, SendRing ring, TrafficCounters counters) {
    this.socket = socket;
    this.ring = ring;
    this.counters = counters;
    ipv4 = socket.family() == AddressFamily.INET;
    segmentBytes = ipv4 ? SEGMENT_BYTES_V4 : SEGMENT_BYTES_V6;
    batch = new SendBatch(Arena.ofAuto(), BATCH, socket.family());
  }

  /// Sends as many queued datagrams as possible.
  ///
  /// @return the number that the kernel accepted
  public int flush() {
    int sent = 0;
    while (ring.size() > 0) {
      int messages = prepare();
      if (messages == 0) {
        drop(DropReason.SEND_UNREACHABLE);
        continue;
      }
      int taken = batch.send(socket.number(), 0, messages);
      for (int message = 0; message < taken; message++) {
        sent += settle(message);
      }
      if (taken <= 0 && !refused(-taken)) {
        break;
      }
    }
    return sent;
  }

  /// Returns and clears a flag that is set when a send hit the pending error of an earlier
  /// datagram.
  boolean takeReported() {
    boolean taken = reported;
    reported = false;
    return taken;
  }

  /// Records whether IP_RECVERR is set. If it is, each failed send is retried once.
  void othersReported(boolean may) {
    othersReported = may;
  }

  /// Builds messages for the datagrams at the head, stopping at the first with an unusable
  /// destination.
  private int prepare() {
    int datagrams = Math.min(ring.size(), BATCH);
    int messages = 0;
    int at = 0;
    while (at < datagrams && sendable(ring.slot(at))) {
      int count = joinable(at, datagrams);
      for (int i = at; i < at + count; i++) {
        int slot = ring.slot(i);
        batch.payload(i, ring.segment(), ring.offset(slot), ring.length(slot));
      }
      int first = ring.slot(at);
      boolean _ =
          batch.message(messages, at, count, ring.high(first), ring.low(first), ring.port(first));
      if (count > 1) {
        batch.segment(messages, ring.length(first));
      }
      if (isFromChosen(first)) {
        batch.from(messages, ring.fromHigh(first), ring.fromLow(first));
      }
      joined[messages++] = count;
      at += count;
    }
    return messages;
  }

  private boolean sendable(int slot) {
    return ring.port(slot) != 0 && Endpoint.isIpv4(ring.high(slot), ring.low(slot)) == ipv4;
  }

  /// Returns how many datagrams, starting at `at`, can be sent as one GSO message.
  private int joinable(int at, int end) {
    int first = ring.slot(at);
    int length = ring.length(first);
    if (at < apart || refusals >= REFUSALS || length == 0 || length > segmentBytes) {
      return 1;
    }
    int count = 1;
    int total = length;
    int last = length;
    while (at + count < end && count < JOINED && last == length) {
      int slot = ring.slot(at + count);
      last = ring.length(slot);
      total += last;
      if (last == 0 || last > length || total > JOINED_BYTES || !sameDestination(first, slot)) {
        return count;
      }
      count++;
    }
    return count;
  }

  private boolean sameDestination(int a, int b) {
    return ring.low(a) == ring.low(b)
        && ring.port(a) == ring.port(b)
        && ring.high(a) == ring.high(b)
        && ring.fromLow(a) == ring.fromLow(b)
        && ring.fromHigh(a) == ring.fromHigh(b);
  }

  private boolean isFromChosen(int slot) {
    return (ring.fromHigh(slot) | ring.fromLow(slot)) != 0;
  }

  private int settle(int message) {
    again = false;
    int count = joined[message];
    for (int i = 0; i < count; i++) {
      counters.sent(ring.length(ring.slot(i)));
    }
    if (count > 1) {
      refusals = 0;
    }
    pop(count);
    return count;
  }

  /// Handles a failure of the first message, and returns whether to continue sending.
  private boolean refused(int errno) {
    if (later(errno)) {
      return false;
    }
    if (errno == Errno.ECONNREFUSED || (othersReported && !again)) {
      // A pending error from an earlier datagram. It is cleared now, so retry.
      reported = true;
      again = true;
      return true;
    }
    again = false;
    if (isFromChosen(ring.slot(0)) && isOfAddress(errno)) {
      // The source address is not local (any more): retry with the default one.
      for (int i = 0; i < joined[0]; i++) {
        ring.forgetFrom(ring.slot(i));
      }
      return true;
    }
    if (joined[0] > 1) {
      refusals += isOfJoining(errno) ? 1 : 0;
      apart = joined[0];
    } else {
      drop(reason(errno));
    }
    return true;
  }

  /// Returns whether an errno indicates that GSO is unsupported: no checksum offload on the device
  /// (EIO), or no support in the kernel (EINVAL).
  public static boolean isOfJoining(int errno) {
    return errno == Errno.EIO || errno == Errno.EINVAL;
  }

  /// Returns whether an errno may have been caused by a non-local source address.
  private static boolean isOfAddress(int errno) {
    return errno == Errno.EINVAL || reason(errno) == DropReason.SEND_UNREACHABLE;
  }

  private static boolean later(int errno) {
    return switch (errno) {
      case 0, Errno.EAGAIN, Errno.EINTR, Errno.ENOBUFS, Errno.ENOMEM -> true;
      default -> false;
    };
  }

  /// Maps the errno of a failed send to a drop reason.
  static DropReason reason(int errno) {
    return switch (errno) {
      case Errno.EMSGSIZE -> DropReason.SEND_TOO_LARGE;
      case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EAFNOSUPPORT, Errno.EADDRNOTAVAIL ->
          DropReason.SEND_UNREACHABLE;
      default -> DropReason.SEND_REFUSED;
    };
  }

  private void drop(DropReason reason) {
    counters.dropped(reason, 1);
    pop(1);
  }

  private void pop(int count) {
    ring.pop(count);
    apart = Math.max(0, apart - count);
  }
}
