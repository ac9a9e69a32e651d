package org.vexor.packet.xdp.device;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The operations with which the [DeviceSupervisor] opens, binds and closes the AF_XDP sockets of a
/// device's queues.
///
/// A *session* ([QueueSession]) is one such socket with its lifecycle state. A [Member] is an
/// engine that uses the device, and an [Attachment] is a loaded XDP program.
final class Sessions {
  private Sessions() {}

  /// Opens and binds a socket on each of a new engine's queues that `program` allows to have one.
  /// If one fails, the others are closed again.
  static void start(Member member, Attachment program) {
    int startedCount = 0;
    List<XdpQueue> queues = member.activeQueues(program.bindableQueues());
    try {
      for (XdpQueue queue : queues) {
        queue.start(program, queues.size());
        startedCount++;
      }
    } catch (RuntimeException e) {
      stop(queues.subList(0, startedCount), Optional.of(program));
      throw e;
    }
  }

  /// Closes the sessions of an engine's queues.
  static void stop(Member member, Attachment program) {
    stop(member.queues(), Optional.of(program));
  }

  /// Closes the queues' sessions in any state, and reclaims their frames. Their engine must have
  /// stopped using them.
  static void stop(List<XdpQueue> queues, Optional<Attachment> attachment) {
    List<XdpQueue> openQueues =
        queues.stream().filter(queue -> queue.session().isPresent()).toList();
    // Remove the sockets from the XSKMAP first, because a closed socket in the map drops packets.
    attachment.ifPresent(
        program -> openQueues.forEach(queue -> program.filter().clearSocket(queue.number())));
    close(openQueues);
    for (XdpQueue queue : openQueues) {
      queue.session().ifPresent(session -> session.rings().reclaim());
      queue.forget();
    }
  }

  /// Closes the sockets in parallel, because each close waits about 20 ms for an RCU grace period
  /// (net/xdp/xsk.c, xsk_unbind_dev).
  private static void close(List<XdpQueue> queues) {
    if (queues.size() == 1) {
      queues.getFirst().close();
      return;
    }
    var threads = Thread.ofPlatform().daemon().name("xdp-close-", 0).factory();
    try (var executor = Executors.newThreadPerTaskExecutor(threads)) {
      List<Future<?>> closeTasks = new ArrayList<>();
      queues.forEach(queue -> closeTasks.add(executor.submit(queue::close)));
      closeTasks.forEach(Sessions::awaitClose);
    }
  }

  private static void awaitClose(Future<?> closeTask) {
    try {
      Object _ = closeTask.get();
    } catch (InterruptedException e) {
      // Closing the executor waits for the remaining tasks.
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot close an AF_XDP socket", e.getCause());
    }
  }

  /// Closes the sessions that engines have handed back (GIVEN_UP), and the unbound ones (FILLED)
  /// that were prepared for an XDP program that has since been unloaded.
  ///
  /// @param currentGeneration the generation number of the XDP program whose sessions are kept
  static void closeStale(List<Member> members, int currentGeneration) {
    for (Member member : members) {
      List<XdpQueue> staleQueues = new ArrayList<>();
      for (XdpQueue queue : member.queues()) {
        boolean isUnboundAndStale =
            queue.isInState(QueueSession.State.FILLED)
                && queue.session().orElseThrow().attachment() != currentGeneration;
        if (isUnboundAndStale || queue.isInState(QueueSession.State.GIVEN_UP)) {
          staleQueues.add(queue);
        }
      }
      if (!staleQueues.isEmpty()) {
        close(staleQueues);
        member.wake().run();
      }
    }
  }

  /// Performs one step of setting up the sockets. On each queue that may have a socket, it opens a
  /// session if there is none, or binds the session once the engine has populated its fill ring. A
  /// queue whose old session the engine has not handed back yet is skipped, and its traffic goes to
  /// the kernel sockets meanwhile.
  ///
  /// @return whether any session is bound for `program`
  /// @throws org.vexor.linux.KernelException if a socket cannot be opened or bound
  static boolean advance(List<Member> members, Attachment program) {
    boolean anyBound = false;
    for (Member member : members) {
      List<XdpQueue> queues = member.activeQueues(program.bindableQueues());
      for (XdpQueue queue : queues) {
        if (queue.session().isEmpty()) {
          queue.open(program, queues.size());
          member.wake().run();
        } else if (queue.isInState(QueueSession.State.FILLED)) {
          queue.bind(program);
          member.wake().run();
        }
        anyBound |=
            queue.isInState(QueueSession.State.BOUND)
                && queue.session().orElseThrow().attachment() == program.generation();
      }
    }
    return anyBound;
  }
}
