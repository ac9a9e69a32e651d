package org.vexor.packet.xdp;

import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.linux.netlink.Link;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.XdpDevice;
import org.vexor.packet.xdp.link.BondMembers;

/// The members of a bond on which an engine receives. The kernel socket receives for every other
/// member, and sends everything, so the bonding driver alone chooses the outgoing link.
/// Thread-safe.
final class Bond {
  final List<EngineDevice> members = new ArrayList<>();

  private final Link link;
  private final Map<String, PortException> failures = new LinkedHashMap<>();

  /// Joins the members in turn. Each attach ends when its link is back.
  ///
  /// @throws PortException if no member can be joined
  Bond(Link link, Map<XdpOptions, EngineOptions> options, Runnable wake) {
    this.link = link;

    for (var member : options.entrySet()) {
      String name = member.getKey().networkInterface();
      BondMembers.whySpared(name).ifPresent(reason -> failures.put(name, reason));
      if (failures.containsKey(name)) {
        continue;
      }
      try {
        members.add(new EngineDevice(member.getKey(), member.getValue(), wake, Clock.systemUTC()));
      } catch (PortException e) {
        failures.put(name, e);
      }
    }
    if (members.isEmpty()) {
      throw failures.values().iterator().next();
    }
  }

  /// Returns the state of the bond as one device, on which AF_XDP is active if it is on any member.
  /// It never claims all queues, since members can change.
  DeviceState state() {
    DeviceState state =
        members.stream()
            .map(member -> member.device.state())
            .max(Comparator.comparing(this::isActive))
            .orElseThrow();
    Link current = current(state);
    return new DeviceState(
        state.version(),
        state.network(),
        current,
        state.attachment(),
        /* allQueues= */ false,
        isActive(state),
        state.mode(),
        state.since(),
        state.link().master() == current.index()
            ? state.outcome()
            : state.link().name() + " has left " + link.name(),
        state.remedy());
  }

  private boolean isActive(DeviceState member) {
    return member.carrying() && member.link().master() == current(member).index();
  }

  private Link current(DeviceState member) {
    return member.network().link(link.name()).orElse(link);
  }

  /// Returns a note for each current member.
  List<Note> notes() {
    DeviceState state = state();
    return state.network().links().stream()
        .filter(member -> member.master() == state.link().index())
        .map(member -> note(member.name()))
        .toList();
  }

  private Note note(String name) {
    for (EngineDevice member : members) {
      XdpDevice device = member.device;
      if (device.name().equals(name)) {
        DeviceState state = device.state();
        return state.carrying()
            ? new Note(
                "member %s: AF_XDP (%s), driver %s".formatted(name, state.mode(), device.driver()),
                "")
            : withoutXdp(name, state.outcome(), state.remedy());
      }
    }
    PortException failure = failures.get(name);
    return failure != null
        ? withoutXdp(name, failure.outcome(), failure.remedy())
        : withoutXdp(name, "it was added after the start", "restart to use AF_XDP on it");
  }

  private static Note withoutXdp(String name, String reason, String remedy) {
    return new Note("member " + name + ": kernel sockets, because " + reason, remedy);
  }
}
