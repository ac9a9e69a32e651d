package org.vexor.packet.select;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.vexor.base.MemoryBudget;
import org.vexor.linux.KernelException;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.OptionName;
import org.vexor.packet.PortException;
import org.vexor.packet.probe.Cause;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.probe.DeviceProbe;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.Probe;
import org.vexor.packet.probe.XdpSizes;
import org.vexor.packet.select.SocketCandidates.SocketCandidate;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.xdp.MemoryPlan;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.device.NativeModeFix;
import org.vexor.packet.xdp.device.NicLayout;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.link.BondMembers;

/// The AF_XDP candidate for backend selection. It opens AF_XDP on an [XdpTarget], layered on the
/// best available socket engine, whose kernel sockets reserve the port numbers and carry the
/// traffic that AF_XDP cannot. It can also predict the result as a [Prospect]: `Open` if AF_XDP is
/// available, and `Closed` if it is not.
final class XdpCandidate implements Candidate {
  private static final int TRANSMIT_RING_ENTRIES = 2048;

  private final List<SocketCandidate> socketCandidates;
  private final Map<String, List<Integer>> assignedQueues;

  /// Creates the candidate.
  ///
  /// @param socketCandidates the socket backends to layer AF_XDP on, in order of preference
  /// @param assignedQueues this engine's part of [#split]; empty for all queues of the selection
  XdpCandidate(List<SocketCandidate> socketCandidates, Map<String, List<Integer>> assignedQueues) {
    this.assignedQueues = assignedQueues;
    this.socketCandidates = List.copyOf(socketCandidates);
  }

  @Override
  public Backend backend() {
    return Backend.AF_XDP;
  }

  @Override
  public Prospect prospect(Selection selection) {
    if (!SocketCandidates.isLinux()) {
      return unavailable("AF_XDP " + SocketCandidates.NEEDS_LINUX, "");
    }
    try {
      return prospect(selection, XdpTarget.of(selection));
    } catch (KernelException e) {
      return unavailable(e.failure(), e.remedy());
    } catch (PortException e) {
      return unavailable(e.outcome(), e.remedy());
    }
  }

  private Prospect prospect(Selection selection, XdpTarget target) {
    List<Probe.Unsupported> obstacles = new ArrayList<>();
    var members = new StringBuilder();
    for (DeviceFacts device : target.devices()) {
      Optional<Probe.Unsupported> obstacle = obstacle(selection, target, device);
      obstacle.ifPresent(obstacles::add);
      members.append(
          "; member %s: %s"
              .formatted(
                  device.link().name(),
                  obstacle.map(Probe.Unsupported::reason).orElse(target.mode().label())));
    }
    if (obstacles.size() == target.devices().size()) {
      return unavailable(obstacles.getFirst().reason(), obstacles.getFirst().remedy());
    }
    Optional<PortException> refusal = target.firewallRefusal(selection);
    return refusal.isPresent()
        ? unavailable(refusal.get().outcome(), refusal.get().remedy())
        : new Prospect.Open(
            Backend.AF_XDP,
            "interface "
                + target.link().name()
                + ", "
                + target.reason()
                + (target.isBond() ? members : ""));
  }

  private Optional<Probe.Unsupported> obstacle(
      Selection selection, XdpTarget target, DeviceFacts device) {
    HostEnvironment environment = HostEnvironment.here();
    var deviceProbe = new DeviceProbe(environment.root());
    Probe modeSupport =
        switch (selection.xdpMode()) {
          case AUTO, GENERIC -> new Probe.Supported("");
          case NATIVE -> deviceProbe.nativeMode(device);
          case ZERO_COPY -> deviceProbe.zeroCopy(device);
        };
    XdpOptions options = options(selection, target, device, assignedQueues);
    long lockedBytes =
        MemoryPlan.of(options, engineOptions(selection, options.queues(), device))
            .lockedBytes(target.devices().size());
    List<Integer> ownQueues = XdpDevice.queuesInUse(device.link().name());
    return Stream.of(
            environment.xdp().socket(),
            environment.xdp().program(),
            environment.xdp().memory(lockedBytes),
            ownQueues.isEmpty() ? deviceProbe.attach(device) : new Probe.Supported(""),
            deviceProbe.queues(device, options.queues(), ownQueues),
            modeSupport)
        .flatMap(probe -> probe.obstacle().stream())
        .findFirst()
        .or(() -> target.isBond() ? whySpared(device) : Optional.empty());
  }

  private static Optional<Probe.Unsupported> whySpared(DeviceFacts member) {
    return BondMembers.whySpared(member.link().name())
        .map(reason -> new Probe.Unsupported(Cause.LINK_DOWN, reason.outcome(), reason.remedy()));
  }

  /// Returns the AF_XDP options, including the queues and ring sizes, for a selection and a device.
  /// The fill ring is twice as large as the receive ring, unless [MemoryPlan] has fewer frames.
  ///
  /// @throws PortException if a requested queue does not exist, AF_XDP would need a request, or a
  ///   Solana validator on this host needs the interface
  private static XdpOptions options(
      Selection selection,
      XdpTarget target,
      DeviceFacts device,
      Map<String, List<Integer>> assignedQueues) {
    Optional<PortException> refusal =
        XdpTarget.isAutomatic(selection) ? target.whyOnRequest() : Optional.empty();
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    String interfaceName = device.link().name();
    List<Integer> queues =
        Objects.requireNonNullElseGet(
            assignedQueues.get(interfaceName),
            () -> queueIds(selection.queues(), device, interfaceName));
    int ringEntries = sizes(selection, queues, device).ringEntries();
    return XdpOptions.on(interfaceName)
        .withMode(target.mode())
        .withQueues(queues)
        .withBusyPoll(selection.busyPollMicros())
        .withRings(ringEntries, 2 * ringEntries, TRANSMIT_RING_ENTRIES)
        .withConfirmation(selection.confirmSeconds());
  }

  private static XdpSizes sizes(Selection selection, List<Integer> queues, DeviceFacts device) {
    int activeQueues = NicLayout.read(device.link().name()).inUse(queues);
    return XdpSizes.of(
        selection.engine().receiveFrames(),
        activeQueues,
        XdpSizes.allowsLongRings(HostEnvironment.here().privileges(), MemoryBudget.HEAP_BYTES));
  }

  /// Returns the requested engine options, with the receive frames that the queues need.
  private static EngineOptions engineOptions(
      Selection selection, List<Integer> queueIds, DeviceFacts device) {
    EngineOptions requested = selection.engine();
    return requested.withFrames(
        sizes(selection, queueIds, device).receiveFrames(), requested.sendFrames());
  }

  /// Divides the selected queues among at most `engineCount` engines, of which each gets an active
  /// one of every device. That includes the queues that may become active later.
  ///
  /// @return for each engine, its queues by device name
  static List<Map<String, List<Integer>>> split(
      Selection selection, XdpTarget target, int engineCount) {
    Map<DeviceFacts, List<Integer>> selected = new HashMap<>();
    int partCount = engineCount;
    for (DeviceFacts device : target.devices()) {
      List<Integer> queues = queueIds(selection.queues(), device, device.link().name());
      selected.put(device, queues);
      partCount = Math.min(partCount, activeCount(queues, device));
    }
    List<Map<String, List<Integer>>> parts = new ArrayList<>();
    for (int part = 0; part < partCount; part++) {
      parts.add(new HashMap<>());
      for (var device : selected.entrySet()) {
        List<Integer> queues = device.getValue();
        int active = activeCount(queues, device.getKey());
        var share =
            new ArrayList<>(
                queues.subList(part * active / partCount, (part + 1) * active / partCount));
        for (int i = active + part; i < queues.size(); i += partCount) {
          share.add(queues.get(i));
        }
        parts.getLast().put(device.getKey().link().name(), share);
      }
    }
    return parts;
  }

  private static int activeCount(List<Integer> queues, DeviceFacts device) {
    return (int)
        queues.stream().filter(queue -> queue < Math.max(1, device.receiveQueues())).count();
  }

  /// See [PacketEngines#defaultsToSockets].
  static boolean defaultsToSockets(Selection selection) {
    try {
      return XdpTarget.isAutomatic(selection)
          && (XdpTarget.lacksEthernet(selection)
              || XdpTarget.of(selection).whyOnRequest().isPresent()
              || (selection.queues() instanceof QueueChoice.Auto
                  && plan(selection, 1).isEmpty())); // a validator needs the interface
    } catch (PortException | KernelException _) {
      return false; // prospect() reports the cause
    }
  }

  /// Returns the options of each engine of a group on each device; empty if AF_XDP would not be
  /// tried.
  static List<XdpOptions> plan(Selection selection, int engineCount) {
    if (selection.preference().backend().orElse(Backend.AF_XDP) != Backend.AF_XDP) {
      return List.of();
    }
    try {
      XdpTarget target = XdpTarget.of(selection);
      return split(selection, target, engineCount).stream()
          .flatMap(
              part ->
                  target.devices().stream().map(device -> options(selection, target, device, part)))
          .toList();
    } catch (PortException | KernelException _) {
      return List.of(); // prospect() reports the cause
    }
  }

  private static Prospect.Closed unavailable(String outcome, String remedy) {
    return new Prospect.Closed(Backend.AF_XDP, outcome, remedy);
  }

  @Override
  public Opened open(Selection selection) {
    if (!SocketCandidates.isLinux()) {
      throw new PortException("AF_XDP " + SocketCandidates.NEEDS_LINUX, "");
    }
    // Fail early if a seccomp filter would kill the process for calling bpf().
    SocketCandidates.throwIfPresent(HostEnvironment.here().xdp().deadly());
    try {
      // While one thread's attach resets the link, another would find no interface.
      synchronized (XdpCandidate.class) {
        return open(selection, XdpTarget.of(selection));
      }
    } catch (KernelException e) {
      throw PortException.of("AF_XDP", e);
    }
  }

  private Opened open(Selection selection, XdpTarget target) {
    var devices = new LinkedHashMap<XdpOptions, EngineOptions>();
    for (DeviceFacts device : target.devices()) {
      XdpOptions options = options(selection, target, device, assignedQueues);
      devices.put(options, engineOptions(selection, options.queues(), device));
    }
    // The prospect names a missing capability first, which also makes the rules unreadable.
    if (target.firewallRefusal(selection).isPresent()
        && prospect(selection, target) instanceof Prospect.Closed closed) {
      throw new PortException(closed.outcome(), closed.remedy());
    }
    List<Attempt> nestedAttempts = new ArrayList<>();
    SocketEngine sockets = openSocketEngine(selection, nestedAttempts);
    try {
      XdpEngine engine =
          target.isBond()
              ? XdpEngine.openOnBond(target.link(), devices, sockets)
              : XdpEngine.open(
                  devices.firstEntry().getKey(), sockets, devices.firstEntry().getValue());
      if (XdpTarget.isAutomatic(selection)) {
        engine.obeyFirewall();
      }
      return new Opened(engine, nestedAttempts);
    } catch (PortException e) {
      sockets.close();
      boolean isRefusedByDriver =
          e.getCause() instanceof KernelException refusal && refusal.call().equals("bpf");
      if (isRefusedByDriver
          && target.isBond()
          && selection.xdpMode() == DeviceMode.AUTO
          && !XdpTarget.isAutomatic(selection)) {
        return open(selection.withXdpMode(DeviceMode.GENERIC));
      }
      // The same errno can have several causes, so run the probes to find the actual one.
      if (prospect(selection, XdpTarget.of(selection))
          instanceof Prospect.Closed(Backend _, String cause, String remedy)) {
        throw new PortException(cause, remedy, e);
      }

      DeviceFacts device = target.devices().getFirst();
      throw XdpTarget.isAutomatic(selection) && isRefusedByDriver
          ? new PortException(
              e.outcome(),
              XdpTarget.orGenericMode(NativeModeFix.of(device.driverName(), device.link().name())),
              e)
          : e;
    }
  }

  /// Opens the socket engine of the first candidate that works, and adds the failed attempts to
  /// `nestedAttempts`. Throws the last failure if no candidate works.
  private SocketEngine openSocketEngine(Selection selection, List<Attempt> nestedAttempts) {
    PortException lastFailure =
        new PortException("AF_XDP needs a socket backend to fall back on", "");
    for (SocketCandidate candidate : socketCandidates) {
      try {
        return candidate.openSocketEngine(selection.engine());
      } catch (PortException e) {
        nestedAttempts.add(new Attempt(candidate.backend(), e.outcome(), e.remedy()));
        lastFailure = e;
      }
    }
    throw lastFailure;
  }

  private static List<Integer> queueIds(
      QueueChoice choice, DeviceFacts device, String interfaceName) {
    List<Integer> queueIds =
        queueIds(choice, device.receiveQueues(), device.link().rxQueues(), interfaceName);
    return choice instanceof QueueChoice.Auto ? QueueSharing.available(queueIds, device) : queueIds;
  }

  /// Resolves a queue choice to queue IDs. The choices `all` and `auto` also include the queues
  /// that may become active later.
  ///
  /// @param activeQueues the device's current number of receive queues, or 0 if unknown
  /// @param maxQueues the maximum number of receive queues of the device
  /// @param interfaceName the interface name, for error messages
  static List<Integer> queueIds(
      QueueChoice choice, int activeQueues, int maxQueues, String interfaceName) {
    List<Integer> selectedIds =
        switch (choice) {
          case QueueChoice.All _, QueueChoice.Auto _ ->
              IntStream.range(0, Math.max(1, Math.max(activeQueues, maxQueues))).boxed().toList();
          case QueueChoice.First(int count) -> IntStream.range(0, count).boxed().toList();
          case QueueChoice.Only(List<Integer> queues) -> queues;
        };
    boolean isExplicit = !(choice instanceof QueueChoice.All || choice instanceof QueueChoice.Auto);
    if (isExplicit && activeQueues > 0 && selectedIds.getLast() >= activeQueues) {
      throw new PortException(
          "queue %d of %s does not exist; the interface has %d"
              .formatted(selectedIds.getLast(), interfaceName, activeQueues),
          "choose from queues 0-%s with %s".formatted(activeQueues - 1, OptionName.QUEUES));
    }
    return selectedIds;
  }
}
