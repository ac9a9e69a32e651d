package org.vexor.linux.host;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The online CPUs with their sockets, cores and NUMA nodes.
public record CpuTopology(List<Cpu> cpus) {
  private static final String CPU_DIRECTORY = "sys/devices/system/cpu/";
  private static final String NODE_DIRECTORY = "sys/devices/system/node/";
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");
  private static final int UNKNOWN = -1;

  public CpuTopology {
    cpus = List.copyOf(cpus);
  }

  /// A logical CPU.
  ///
  /// @param number as in /proc/cpuinfo
  /// @param socket the physical package id, or -1 if unknown
  /// @param core the core id within the package, shared by SMT siblings
  /// @param node the NUMA node, or -1 if unknown
  public record Cpu(int number, int socket, int core, int node) {}

  /// Reads the topology from sysfs; it has no CPUs if that is unavailable.
  public static CpuTopology read(HostFiles files) {
    BitSet online = list(files.read(CPU_DIRECTORY + "online").value().orElse(""));
    List<BitSet> nodes = new ArrayList<>();
    for (int node = 0; files.has(NODE_DIRECTORY + "node" + node); node++) {
      nodes.add(list(files.read(NODE_DIRECTORY + "node" + node + "/cpulist").value().orElse("")));
    }
    return new CpuTopology(
        online.stream()
            .mapToObj(
                number ->
                    new Cpu(
                        number,
                        number(files, number, "physical_package_id"),
                        number(files, number, "core_id"),
                        node(nodes, number)))
            .toList());
  }

  private static int node(List<BitSet> nodes, int cpu) {
    for (int node = 0; node < nodes.size(); node++) {
      if (nodes.get(node).get(cpu)) {
        return node;
      }
    }
    return UNKNOWN;
  }

  private static int number(HostFiles files, int cpu, String name) {
    return files
        .read(CPU_DIRECTORY + "cpu" + cpu + "/topology/" + name)
        .value()
        .filter(text -> text.matches("\\d{1,9}"))
        .map(Integer::parseInt)
        .orElse(UNKNOWN);
  }

  /// Parses a CPU list such as `0-3,8`, ignoring malformed parts.
  public static BitSet list(String text) {
    BitSet set = new BitSet();
    for (String part : text.strip().split(",", -1)) {
      Matcher matcher = RANGE.matcher(part);
      if (matcher.matches()) {
        int first = Integer.parseInt(matcher.group(1));
        int last = matcher.group(2) == null ? first : Integer.parseInt(matcher.group(2));
        set.set(first, Math.max(first, last) + 1);
      }
    }
    return set;
  }

  /// Returns the number of physical packages.
  public int sockets() {
    return (int) cpus.stream().mapToInt(Cpu::socket).distinct().count();
  }

  /// Returns the number of physical cores.
  public int cores() {
    return (int) cpus.stream().map(cpu -> List.of(cpu.socket, cpu.core)).distinct().count();
  }

  /// Returns the number of NUMA nodes with CPUs.
  public int nodes() {
    return (int) cpus.stream().mapToInt(Cpu::node).distinct().count();
  }
}
