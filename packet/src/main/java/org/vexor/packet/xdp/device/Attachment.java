package org.vexor.packet.xdp.device;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.linux.bpf.AttachedXdp;
import org.vexor.linux.bpf.XdpLink;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.xdp.BindMode;
import org.vexor.linux.xdp.program.FilterDrops;
import org.vexor.linux.xdp.program.RedirectCredit;
import org.vexor.linux.xdp.program.XdpFilter;

/// One loaded instance of the XDP program of an interface, identified by a generation number. The
/// program is loaded first, and attached once the AF_XDP sockets are bound.
final class Attachment implements AutoCloseable {
  private final int generation;
  private final int interfaceIndex;
  private final ModePlan plan;
  private final XdpFilter filter;

  /// The program's cumulative drop counts by queue ID, as of the last [#reportDrops].
  private final Map<Integer, FilterDrops> reportedDrops = new HashMap<>();

  private final Map<Integer, RedirectCredit> credits = new ConcurrentHashMap<>();
  private final int queuesBeforeAttach;
  private int queueCount;
  private final int programId;
  private boolean zeroCopy;
  private Optional<SavedOffloads> offloads = Optional.empty();
  private Optional<XdpLink> xdpLink = Optional.empty();

  private Attachment(
      int generation, int interfaceIndex, int queueCount, ModePlan plan, XdpFilter filter) {
    this.queueCount = queueCount;
    queuesBeforeAttach = queueCount;
    this.generation = generation;
    this.interfaceIndex = interfaceIndex;
    this.plan = plan;
    this.filter = filter;
    programId = filter.program().info().id();
  }

  /// Loads the program, which passes all traffic to the kernel until a port is opened.
  ///
  /// @param generation the generation number, which increases with each program that is loaded
  /// @param queueCount the number of active receive queues
  /// @param maxFrameBytes the largest frame to redirect; longer frames are passed to the kernel
  static Attachment load(
      int generation, Link link, int queueCount, int maxFrameBytes, ModePlan plan, String driver) {
    XdpFilter filter =
        XdpFilter.load(
            Math.max(queueCount, link.rxQueues()),
            maxFrameBytes,
            ModePolicy.usesMultiBuffer(link, driver, plan),
            plan.attach() == XdpMode.GENERIC);
    return new Attachment(generation, link.index(), queueCount, plan, filter);
  }

  /// Attaches or reattaches the program.
  void attach() {
    detach();
    Runnable attach = () -> xdpLink = Optional.of(filter.attach(interfaceIndex, plan.attach()));
    if (plan.attach() == XdpMode.GENERIC) {
      offloads = Optional.of(new SavedOffloads());
      offloads.get().record(attach);
    } else {
      attach.run();
    }
  }

  /// Detaches the program, so that all traffic goes to the kernel.
  void detach() {
    xdpLink.ifPresent(XdpLink::close);
    xdpLink = Optional.empty();
    offloads.ifPresent(SavedOffloads::close);
    offloads = Optional.empty();
  }

  /// Queries whether the program is still attached. The kernel sends no notification when it is
  /// removed.
  boolean isAttachedInKernel() {
    return AttachedXdp.query(interfaceIndex)
        .filter(attached -> attached.programId() == programId)
        .isPresent();
  }

  /// Returns the generation number of this program.
  int generation() {
    return generation;
  }

  /// Raises the queue count to include queues that the driver activated when the program was
  /// attached, as virtio_net does.
  void growTo(int activeQueues) {
    queueCount = Math.max(queueCount, activeQueues);
  }

  /// Returns how many queues may get an AF_XDP socket.
  ///
  /// In zero-copy mode this excludes the queues that [#growTo] added. Those queues disappear when
  /// the program is detached, and virtio_net then keeps a pointer to the socket's freed buffer
  /// pool, which crashes the kernel at the next attach (Linux 7.3). Closing the sockets before
  /// detaching is no safeguard, because the process may be killed with SIGKILL.
  int bindableQueues() {
    return plan.bind() == BindMode.ZERO_COPY ? queuesBeforeAttach : queueCount;
  }

  /// Adds the packets that the program has dropped since the last call to the drop counts of the
  /// engines' queues. Drops on a queue that no engine uses are added to the lowest-numbered queue
  /// in use.
  ///
  /// @param members the engines that use this interface
  void reportDrops(List<Member> members) {
    var queuesByNumber = new TreeMap<Integer, XdpQueue>();
    members.forEach(
        member -> member.queues().forEach(queue -> queuesByNumber.put(queue.number(), queue)));
    for (int queueId = 0; queueId < queueCount && !queuesByNumber.isEmpty(); queueId++) {
      FilterDrops total = filter.drops(queueId);
      queuesByNumber
          .getOrDefault(queueId, queuesByNumber.firstEntry().getValue())
          .addDrops(total.minus(reportedDrops.getOrDefault(queueId, FilterDrops.NONE)));
      reportedDrops.put(queueId, total);
    }
  }

  /// Returns the number of active receive queues, including those that [#growTo] added.
  int queueCount() {
    return queueCount;
  }

  int interfaceIndex() {
    return interfaceIndex;
  }

  ModePlan plan() {
    return plan;
  }

  /// Records whether the kernel reports a bound socket as zero-copy (XDP_OPTIONS).
  void setZeroCopy(boolean enabled) {
    zeroCopy = enabled;
  }

  /// Returns the actual mode, such as `native, copy`.
  String mode() {
    return (plan.attach() == XdpMode.GENERIC ? "generic" : "native")
        + (zeroCopy ? ", zero-copy" : ", copy");
  }

  RedirectCredit credit(int queue) {
    return credits.computeIfAbsent(queue, filter::credit);
  }

  /// Returns how many packets went to kernel sockets because a ring was full. Thread-safe.
  long overflowed() {
    return credits.values().stream().mapToLong(RedirectCredit::overflowed).sum();
  }

  /// Returns the XDP program and its BPF maps.
  XdpFilter filter() {
    return filter;
  }

  /// Detaches and unloads the program.
  @Override
  public void close() {
    detach();
    filter.close();
  }
}
