package org.vexor.packet.xdp.device;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Steps of the queue sessions of a device that its supervisor takes.
final class Sessions {
  private Sessions() {}

  /// Starts all queues of a new member, or none.
  static void start(Member member, Attachment made) {
    int started = 0;
    List<XdpQueue> queues = member.among(made.bindableQueues());
    try {
      for (XdpQueue queue : queues) {
        queue.start(made, queues.size());
        started++;
      }
    } catch (RuntimeException e) {
      stop(queues.subList(0, started), Optional.of(made));
      throw e;
    }
  }

  static void stop(Member member, Attachment made) {
    stop(member.queues(), Optional.of(made));
  }

  /// Ends the sessions of queues whatever their state, when their engine does nothing more with
  /// them.
  static void stop(List<XdpQueue> queues, Optional<Attachment> attachment) {
    List<XdpQueue> open = queues.stream().filter(queue -> queue.session().isPresent()).toList();
    // Out of the map first: a closed socket that is still in it swallows packets.
    attachment.ifPresent(made -> open.forEach(queue -> made.filter().clearSocket(queue.number())));
    close(open);
    for (XdpQueue queue : open) {
      queue.session().ifPresent(session -> session.rings().reclaim());
      queue.forget();
    }
  }

  /// Closes their sockets at once: each close waits until no processor can be in the midst of a
  /// packet (net/xdp/xsk.c, xsk_unbind_dev), some 20 ms, which all can share.
  private static void close(List<XdpQueue> queues) {
    if (queues.size() == 1) {
      queues.getFirst().close();
      return;
    }
    var threads = Thread.ofPlatform().daemon().name("xdp-close-", 0).factory();
    try (var closers = Executors.newThreadPerTaskExecutor(threads)) {
      List<Future<?>> closing = new ArrayList<>();
      queues.forEach(queue -> closing.add(closers.submit(queue::close)));
      closing.forEach(Sessions::await);
    }
  }

  private static void await(Future<?> closing) {
    try {
      Object _ = closing.get();
    } catch (InterruptedException e) {
      // The executor's own close waits for the rest.
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot close an AF_XDP socket", e.getCause());
    }
  }

  /// Closes what engines have given up, and what was filled for an attempt that failed.
  ///
  /// @param wanted the attachment whose sessions are good
  static void closeOld(List<Member> members, int wanted) {
    for (Member member : members) {
      List<XdpQueue> old = new ArrayList<>();
      for (XdpQueue queue : member.queues()) {
        boolean stale =
            queue.is(QueueSession.State.FILLED)
                && queue.session().orElseThrow().attachment() != wanted;
        if (stale || queue.is(QueueSession.State.GIVEN_UP)) {
          old.add(queue);
        }
      }
      if (!old.isEmpty()) {
        close(old);
        member.wake().run();
      }
    }
  }

  /// Opens sessions where there are none, and binds those that were filled. An engine that sleeps
  /// and has not given up its old one holds up nobody else: its queue goes by the kernel meanwhile.
  ///
  /// @return whether one is bound
  /// @throws org.vexor.linux.KernelException when one is refused
  static boolean advance(List<Member> members, Attachment made) {
    boolean bound = false;
    for (Member member : members) {
      List<XdpQueue> queues = member.among(made.bindableQueues());
      for (XdpQueue queue : queues) {
        if (queue.session().isEmpty()) {
          queue.open(made, queues.size());
          member.wake().run();
        } else if (queue.is(QueueSession.State.FILLED) && queue.mayBind(made)) {
          queue.bind(made);
          member.wake().run();
        }
        bound |=
            queue.is(QueueSession.State.BOUND)
                && queue.session().orElseThrow().attachment() == made.number();
      }
    }
    return bound;
  }
}
