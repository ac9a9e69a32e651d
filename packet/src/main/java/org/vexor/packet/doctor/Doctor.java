package org.vexor.packet.doctor;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.vexor.base.MemoryBudget;
import org.vexor.base.text.Environment;
import org.vexor.linux.KernelException;
import org.vexor.linux.host.CpuTopology;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.XdpOptions;

/// Checks whether the process, the host and the interfaces of the calling thread's network
/// namespace support the fastest packet I/O backends, such as AF_XDP and io_uring. The checks
/// change nothing, and usually take tens of milliseconds. Linux only.
public final class Doctor {
  private final HostEnvironment environment;

  public Doctor(HostEnvironment environment) {
    this.environment = environment;
  }

  /// Checks the process, the host and its interfaces, and predicts which backends are available for
  /// a group of engines. The firewall rules are checked only if the bind address of `selection` has
  /// a port other than 0.
  ///
  /// @param selection the criteria for selecting a backend. If they name no interface, the
  ///   non-loopback interfaces that are up are checked, or those that are down if none is up
  public Diagnosis examine(Selection selection, int receiveThreads) {
    List<XdpOptions> engines = PacketEngines.xdpOptions(selection, receiveThreads);
    List<Finding> findings = new ArrayList<>();
    PrivilegeFindings privilegeFindings = new PrivilegeFindings(environment);
    findings.addAll(privilegeFindings.all());
    findings.addAll(new KernelFindings(environment).all());
    findings.addAll(
        new MemoryFindings(
                environment,
                selection.engine(),
                engines,
                MemoryBudget.HEAP_BYTES,
                privilegeFindings.remedies())
            .all());
    if (selection.bind().port() != 0) {
      PacketEngines.inputInterface(selection)
          .ifPresent(link -> findings.add(FirewallFindings.of(link, selection.bind())));
    }
    findings.addAll(checkInterfaces(selection.networkInterface()));
    engines.stream()
        .collect(
            Collectors.groupingBy(XdpOptions::networkInterface, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(onDevice -> SteeringFinding.of(selection, onDevice).ifPresent(findings::add));
    return new Diagnosis(environment, findings, PacketEngines.availability(selection));
  }

  /// Checks whether the host meets the AF_XDP requirements of Agave.
  ///
  /// @param selection names the interface to check; by default, all non-loopback interfaces that
  ///   are up are checked
  /// @param program the validator's executable, or empty to search PATH for it
  public List<Finding> examineForAgave(Selection selection, Optional<Path> program) {
    List<Finding> findings = new ArrayList<>();
    String searchPath = Environment.PROCESS.getOrDefault("PATH", "");
    findings.add(new ProgramFinding(searchPath).of(program));
    findings.addAll(new KernelFindings(environment).forValidatorClients());
    for (Link link : interfacesToCheck(selection)) {
      DeviceFacts device = DeviceFacts.read(link, environment.files());
      findings.addAll(new ValidatorFindings(device).all());
    }
    return findings;
  }

  /// Returns the named interface, or else all non-loopback interfaces that are up.
  private static List<Link> interfacesToCheck(Selection selection) {
    Optional<String> interfaceName = selection.networkInterface();
    return NetworkReader.readOnce().links().stream()
        .filter(link -> interfaceName.isPresent() ? link.hasName(interfaceName.get()) : link.isUp())
        .filter(link -> interfaceName.isPresent() || !link.isLoopback())
        .toList();
  }

  /// Checks the named interface. Without a name, checks the non-loopback interfaces that are up, or
  /// those that are down if none is up.
  private List<Finding> checkInterfaces(Optional<String> interfaceName) {
    List<Link> links;
    try {
      links = NetworkReader.readOnce().links();
    } catch (KernelException e) {
      return List.of(
          Finding.of("interfaces", State.UNKNOWN, e.failure(), "cannot list the interfaces"));
    }
    if (interfaceName.isPresent()) {
      return links.stream()
          .filter(link -> link.hasName(interfaceName.get()))
          .findFirst()
          .map(
              named ->
                  links.stream()
                      .filter(
                          link ->
                              link.equals(named)
                                  || (named.kind().equals("bond")
                                      && link.master() == named.index()))
                      .flatMap(link -> checkInterface(link).stream())
                      .toList())
          .orElseGet(() -> List.of(missingInterface(interfaceName.get(), links)));
    }
    Map<Boolean, List<Link>> linksByUpState =
        links.stream()
            .filter(link -> !link.isLoopback())
            .collect(Collectors.partitioningBy(Link::isUp));
    List<Link> upLinks = linksByUpState.getOrDefault(true, List.of());
    List<Link> downLinks = linksByUpState.getOrDefault(false, List.of());
    List<Finding> findings = new ArrayList<>();
    if (!upLinks.isEmpty() && !downLinks.isEmpty()) {
      findings.add(
          Finding.of(
              "interfaces",
              State.OK,
              "down: " + names(downLinks),
              "not checked unless selected with --interface"));
    }
    (upLinks.isEmpty() ? downLinks : upLinks)
        .forEach(link -> findings.addAll(checkInterface(link)));
    return findings;
  }

  private static String names(List<Link> links) {
    return links.stream().map(Link::name).collect(Collectors.joining(", "));
  }

  private static Finding missingInterface(String name, List<Link> links) {
    return Finding.on(
        name,
        "interface",
        State.PROBLEM,
        "interface " + name + " does not exist",
        "it was removed, or is in another network namespace",
        Remedy.advice("choose one of: " + names(links)));
  }

  private List<Finding> checkInterface(Link link) {
    try {
      return new DeviceFindings(
              DeviceFacts.read(link, environment.files()),
              environment.root(),
              CpuTopology.read(environment.files()))
          .all();
    } catch (KernelException e) {
      return List.of(
          Finding.on(
              link.name(),
              "interface",
              State.UNKNOWN,
              e.failure(),
              "it may have been removed during the check"));
    }
  }
}
