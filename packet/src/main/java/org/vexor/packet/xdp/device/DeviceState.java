package org.vexor.packet.xdp.device;

import java.time.Instant;
import java.util.List;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.netlink.OwnAddress;

/// An immutable snapshot of a network interface that is used for AF_XDP. A new one is published on
/// each change.
///
/// @param version incremented with each snapshot
/// @param network the kernel's links, addresses, routes and neighbors
/// @param link the interface, as last seen
/// @param attachment the generation number of the XDP program, or 0 for none. AF_XDP sockets of
///   other generations must be closed
/// @param allQueues whether this process's engines cover every receive queue
/// @param carrying whether AF_XDP is active
/// @param mode the XDP mode in which AF_XDP was last active, such as `native, copy`. Before the
///   first activation it is the requested mode
/// @param since when AF_XDP last became active or inactive. While it is inactive, a new problem
///   also updates this time, except for a failure to recreate the program and the sockets
/// @param outcome why AF_XDP is inactive, or empty
/// @param remedy a suggested fix, or empty
public record DeviceState(
    long version,
    NetworkSnapshot network,
    Link link,
    int attachment,
    boolean allQueues,
    boolean carrying,
    String mode,
    Instant since,
    String outcome,
    String remedy) {
  DeviceState withNetwork(NetworkSnapshot newNetwork, Link newLink) {
    return new DeviceState(
        version + 1,
        newNetwork,
        newLink,
        attachment,
        allQueues,
        carrying,
        mode,
        since,
        outcome,
        remedy);
  }

  DeviceState withAllQueues(boolean coversAllQueues) {
    return new DeviceState(
        version + 1,
        network,
        link,
        attachment,
        coversAllQueues,
        carrying,
        mode,
        since,
        outcome,
        remedy);
  }

  /// Returns a state in which AF_XDP is active with the given program.
  DeviceState activated(Attachment program, Instant now) {
    return new DeviceState(
        version + 1,
        network,
        link,
        program.generation(),
        allQueues,
        true,
        program.mode(),
        now,
        "",
        "");
  }

  /// Returns a state in which AF_XDP is inactive, but the program and its sockets are kept.
  DeviceState paused(DeviceProblem problem, Instant now) {
    return new DeviceState(
        version + 1,
        network,
        link,
        attachment,
        allQueues,
        false,
        mode,
        now,
        problem.outcome(),
        problem.remedy());
  }

  /// Returns a state in which AF_XDP is inactive, and the sockets of every program generation other
  /// than `nextGeneration` must be closed.
  DeviceState lost(int nextGeneration, DeviceProblem problem, Instant now) {
    return new DeviceState(
        version + 1,
        network,
        link,
        nextGeneration,
        allQueues,
        false,
        mode,
        now,
        problem.outcome(),
        problem.remedy());
  }

  /// Returns whether [#mode] is generic XDP.
  public boolean isGeneric() {
    return mode.startsWith("generic");
  }

  /// Returns whether the index is that of this interface or of its master (bond or bridge).
  public boolean isPartOf(int interfaceIndex) {
    return interfaceIndex == link.index()
        || (link.master() != 0 && interfaceIndex == link.master());
  }

  /// Returns whether an IP address, given as its upper and lower 64 bits, belongs to this interface
  /// or to its master.
  public boolean hasAddress(long high, long low) {
    List<OwnAddress> addresses = network.addresses();
    for (int i = 0; i < addresses.size(); i++) {
      OwnAddress localAddress = addresses.get(i);
      if (localAddress.low() == low
          && localAddress.high() == high
          && isPartOf(localAddress.interfaceIndex())) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a local address is a global address on a loopback or dummy interface, as is
  /// usual for anycast and floating addresses. Packets for it can arrive on any interface.
  public boolean isServiceAddress(OwnAddress address) {
    boolean isGlobal = address.scope() == 0;
    return isGlobal
        && network
            .link(address.interfaceIndex())
            .filter(owner -> owner.isLoopback() || owner.kind().equals("dummy"))
            .isPresent();
  }

  /// Returns whether this state is inactive and already describes `problem`.
  boolean reports(DeviceProblem problem) {
    return !carrying && outcome.equals(problem.outcome());
  }
}
