package org.vexor.gateway.ip;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.vexor.base.text.ShellWord;
import org.vexor.gateway.host.CommandResult;
import org.vexor.gateway.host.Nft;

/// Enables IP forwarding for the proxy's tunnel interfaces only, and undoes it. Not thread-safe.
///
/// Forwarding is enabled per interface, so the global switch remains for Docker and others to set.
/// The nftables table `vexor_forwarding` lists the interfaces that were changed, and drops other
/// traffic that arrives on them. It outlives a killed process, as the sysctls do: the host never
/// becomes an open router, and the next proxy knows what to restore. Callers hold the lock of
/// [HostNat].
public final class HostForwarding {
  private static final String TABLE = "inet vexor_forwarding";
  private static final Path NET = Path.of("/proc/sys/net");
  private static final String ALL = "all";

  /// nftables has no escape for quotes, and reads `*` as a wildcard.
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.@+=,-]+");

  private static final System.Logger LOG = System.getLogger(HostForwarding.class.getName());
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

  private static final String RULES =
      """
      add chain TABLE guard { type filter hook forward priority filter; }
      add rule TABLE guard iifname "vexor-ip*" accept
      add rule TABLE guard oifname "vexor-ip*" accept
      add rule TABLE guard ct direction reply accept
      add rule TABLE guard ct status dnat accept
      add rule TABLE guard meta iifkind "bridge" iifname . oifname @bridged accept
      add rule TABLE guard meta nfproto ipv4 iifname @ipv4_forwarding counter drop
      add rule TABLE guard meta nfproto ipv6 iifname @ipv6_force_forwarding counter drop
      """;

  /// The sysctls, in the order in which they are changed.
  private enum Sysctl {
    IPV4("ipv4", "forwarding", "0", "1"),
    IPV6("ipv6", "force_forwarding", "0", "1"),
    /// With global forwarding, an interface at 1 loses the routes from router advertisements.
    ACCEPT_RA("ipv6", "accept_ra", "1", "2"),
    /// For kernels without `force_forwarding`.
    IPV6_GLOBAL("ipv6", "forwarding", "0", "1");

    private final String family;
    private final String key;
    private final String before;
    private final String after;

    Sysctl(String family, String key, String before, String after) {
      this.family = family;
      this.key = key;
      this.before = before;
      this.after = after;
    }

    String setName() {
      return family + "_" + key;
    }

    Path path(String device) {
      return NET.resolve(family, "conf", device, key);
    }

    boolean hasValue(String device, String value) {
      try (BufferedReader reader = Files.newBufferedReader(path(device))) {
        return value.equals(reader.readLine());
      } catch (IOException _) {
        return false; // no such interface, address family or sysctl
      }
    }

    void write(String device, String value) throws IOException {
      try {
        Files.writeString(path(device), value);
      } catch (IOException e) {
        if (Files.exists(path(device))) {
          throw new IOException(
              "cannot write "
                  + path(device)
                  + " ("
                  + e
                  + "); run as root, or enable forwarding beforehand",
              e);
        }
      }
    }

    List<Change> pendingChanges() throws IOException {
      try (Stream<Path> devices = Files.list(NET.resolve(family, "conf"))) {
        return devices
            .map(each -> each.getFileName().toString())
            .filter(each -> !Set.of(ALL, "default", "lo").contains(each) && hasValue(each, before))
            .map(each -> new Change(this, each))
            .toList();
      }
    }
  }

  private record Change(Sysctl sysctl, String device) {}

  private final boolean perInterfaceIpv6;
  private final Set<String> skipped = new HashSet<>();
  private final SortedSet<Change> changes =
      new TreeSet<>(Comparator.comparing(Change::sysctl).thenComparing(Change::device));

  HostForwarding() {
    this(Files.exists(Sysctl.IPV6.path(ALL)));
  }

  public HostForwarding(boolean perInterfaceIpv6) {
    this.perInterfaceIpv6 = perInterfaceIpv6;
  }

  static boolean isRouter() {
    return isEnabled(true) || isEnabled(false);
  }

  /// Whether the global switch of an address family is on.
  static boolean isEnabled(boolean ipv4) {
    return (ipv4 ? Sysctl.IPV4 : Sysctl.IPV6_GLOBAL).hasValue(ALL, "1");
  }

  /// The commands with which an operator enables forwarding.
  static List<String> commands(boolean ipv4) throws IOException {
    if (ipv4) {
      return List.of("sysctl -w net.ipv4.ip_forward=1");
    }
    return Stream.concat(
            Sysctl.ACCEPT_RA.pendingChanges().stream()
                .filter(each -> !each.device().startsWith(IpGateway.PREFIX))
                .map(each -> "net/ipv6/conf/" + each.device() + "/accept_ra=2")
                .map(each -> "sysctl -w " + ShellWord.quoteIfNeeded(each)),
            Stream.of("sysctl -w net.ipv6.conf.all.forwarding=1"))
        .toList();
  }

  /// Enables forwarding. Repeated calls cover new interfaces and restore a deleted table.
  ///
  /// @return whether another program had undone an earlier call
  public boolean enable(boolean ipv4, boolean ipv6) throws IOException {
    Set<Change> earlier = Set.copyOf(changes);
    CommandResult listing = Nft.run("list table " + TABLE);
    Set<Change> recorded = load(listing.output());
    if (!listing.succeeded() && !listing.isTableMissing()) {
      // Replacing an unread table could remove another process's guard. Creating it fails, as
      // intended, unless it has been deleted.
      if (hasChanges()) {
        var _ = Nft.run("create table " + TABLE + "\n" + creationScript());
      }
      throw readFailure(listing);
    }
    var pendingChanges = new ArrayList<Change>();
    if (ipv4 && !isEnabled(true)) {
      pendingChanges.addAll(Sysctl.IPV4.pendingChanges());
    }
    if (ipv6 && !isEnabled(false)) {
      if (perInterfaceIpv6) {
        pendingChanges.addAll(Sysctl.IPV6.pendingChanges());
      } else {
        pendingChanges.addAll(Sysctl.ACCEPT_RA.pendingChanges());
        pendingChanges.add(new Change(Sysctl.IPV6_GLOBAL, ALL));
      }
    }
    pendingChanges.removeIf(each -> !isSupported(each.device()));
    changes.addAll(pendingChanges);
    if (!changes.equals(recorded)) {
      store();
    }
    for (Change each : pendingChanges) {
      each.sysctl().write(each.device(), each.sysctl().after);
    }
    return earlier.stream()
        .anyMatch(
            each ->
                pendingChanges.contains(each)
                    || (changes.contains(each) && !recorded.contains(each)));
  }

  /// Forwarding stays off on an interface that the guard table cannot name.
  private boolean isSupported(String device) {
    boolean isPlain = PLAIN_NAME.matcher(device).matches();
    if (!isPlain && skipped.add(device)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "not enabling forwarding on interface {0}: nftables cannot match its name; rename it",
          device);
    }
    return isPlain;
  }

  /// Restores what this process, or an earlier one, has changed.
  public void restore() throws IOException {
    CommandResult listing = Nft.run("list table " + TABLE);
    var _ = load(listing.output());
    for (Change each : changes.reversed()) {
      each.sysctl().write(each.device(), each.sysctl().before);
    }
    changes.clear();
    if (listing.succeeded()) {
      store();
    } else if (!listing.isTableMissing()) {
      throw readFailure(listing);
    }
  }

  boolean hasChanges() {
    return !changes.isEmpty();
  }

  private static IOException readFailure(CommandResult listing) {
    return new IOException("cannot read nftables table " + TABLE + ": " + listing.reason());
  }

  /// Merges the table into [#changes], and discards the entries that another program has
  /// overridden.
  ///
  /// @return the table's contents
  private Set<Change> load(String listing) throws IOException {
    var recorded = new HashSet<Change>();
    for (Sysctl sysctl : Sysctl.values()) {
      Matcher elements =
          Pattern.compile("set " + sysctl.setName() + " \\{([^}]*)").matcher(listing);
      if (elements.find()) {
        QUOTED
            .matcher(elements.group(1))
            .results()
            .forEach(each -> recorded.add(new Change(sysctl, each.group(1))));
      }
    }
    changes.addAll(recorded);
    for (Change each : List.copyOf(changes)) {
      Sysctl sysctl = each.sysctl();
      if (sysctl == Sysctl.IPV6 && isEnabled(false)) {
        sysctl.write(each.device(), sysctl.before);
      }
      if (!sysctl.hasValue(each.device(), sysctl.after)
          || (sysctl == Sysctl.IPV4 && isEnabled(true))) {
        changes.remove(each);
      }
    }
    return recorded;
  }

  /// Replaces the table atomically.
  private void store() throws IOException {
    String deletion = "add table " + TABLE + "\ndelete table " + TABLE + "\n";
    CommandResult result = Nft.run(hasChanges() ? deletion + creationScript() : deletion);
    if (!result.succeeded()) {
      throw new IOException("cannot update nftables table " + TABLE + ": " + result.reason());
    }
  }

  /// The commands that create the table.
  private String creationScript() {
    var script = new ArrayList<>(List.of("add table " + TABLE));
    for (Sysctl sysctl : Sysctl.values()) {
      script.add("add set %s %s { type ifname; }".formatted(TABLE, sysctl.setName()));
    }
    // With br_netfilter, frames that are only bridged pass the forward hook too.
    script.add("add set %s bridged { type ifname . ifname; }".formatted(TABLE));
    script.add(RULES.replace("TABLE", TABLE));
    for (Change each : changes) {
      script.add(
          "add element %s %s { \"%s\" }".formatted(TABLE, each.sysctl().setName(), each.device()));
      script.add(
          "add element %1$s bridged { \"%2$s\" . \"%2$s\" }".formatted(TABLE, each.device()));
      if (each.sysctl() == Sysctl.IPV6_GLOBAL) {
        script.add("add rule %s guard meta nfproto ipv6 counter drop".formatted(TABLE));
      }
    }
    return String.join("\n", script);
  }
}
