package org.vexor.node.cli.startup;

import io.netty.util.NetUtil;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.vexor.base.host.Ipv6Support;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.LibcMessages;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.SystemSignal;
import org.vexor.node.process.Systemd;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.NodeFailure;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Waits until the host has the addresses that a long-running command binds. A VPN address or a
/// floating address is often assigned after the service has started.
///
/// A command waits after it has validated its options, and before it installs its signal handlers
/// or changes the host. Not thread-safe.
public final class AddressWait {
  /// Half of `TimeoutStartSec` in the systemd units, so that the command logs why it gives up.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// The maximum number of the host's addresses in a message.
  private static final int MAX_LISTED = 8;

  /// A command that does not need every listen address of its options before it starts.
  public interface Selective {
    /// Whether the host must already have `address`. False if the command does not bind it locally,
    /// or assigns it itself.
    boolean needsAddress(String option, InetAddress address) throws ConfigException;
  }

  /// The process and its host, as far as the wait uses them.
  interface Host {
    boolean isMissing(InetAddress address);

    long nanoTime();

    void sleep(Duration duration) throws InterruptedException;

    /// Called when a wait for another address begins.
    void onWait(String reason);
  }

  private final List<ListenAddress> addresses;
  private final Duration timeout;
  private final NodeLog log;
  private final Host host;
  private long waitedNs;

  AddressWait(List<ListenAddress> addresses, Duration timeout, NodeLog log, Host host) {
    this.addresses = addresses;
    this.timeout = timeout;
    this.log = log;
    this.host = host;
  }

  /// Prepares the wait for the addresses in the options of `command`. It lasts at most [#TIMEOUT],
  /// or `--seconds` if that is shorter.
  ///
  /// @throws ConfigException if an address needs IPv6, and this process has none
  public static AddressWait of(CommandSpec command) throws ConfigException {
    List<ListenAddress> addresses = new ArrayList<>();
    for (ListenAddress each : ListenAddress.allOf(command)) {
      if (command.userObject() instanceof Selective selective
          && !selective.needsAddress(each.option(), each.address())) {
        continue;
      }
      addresses.add(each);
      if (each.needsIpv6() && !Ipv6Support.isAvailable()) {
        throw new ConfigException(
            "cannot bind %s: %s; enable it, or use an IPv4 address"
                .formatted(each, Ipv6Support.explanation()));
      }
    }
    OptionSpec seconds = command.findOption("--seconds");
    long limit =
        seconds != null && !seconds.stringValues().isEmpty()
            ? seconds.<Number>getValue().longValue()
            : 0;
    return new AddressWait(
        addresses,
        limit > 0 && limit < TIMEOUT.toSeconds() ? Duration.ofSeconds(limit) : TIMEOUT,
        ProcessLog.of(command.commandLine().getErr()),
        new SystemHost());
  }

  /// Describes each address that the command would wait for.
  public List<String> warnings() {
    return addresses.stream()
        .filter(each -> host.isMissing(each.address()))
        .map(each -> "start-up would wait for the local address " + each + ": " + diagnosis(each))
        .toList();
  }

  /// Whether [#await] would wait.
  public boolean isNeeded() {
    return firstMissing(_ -> true).isPresent();
  }

  /// Waits for all addresses.
  ///
  /// @throws NodeFailure on timeout, so that the process exits with 1 and is restarted
  public void await() {
    await(_ -> {});
  }

  /// Like [#await()], and passes the reason of the wait to `status`, or empty once it has ended.
  public void await(Consumer<Optional<String>> status) {
    await(_ -> true, status);
  }

  /// Like [#await()], for the addresses of the named options only. All waits share the timeout.
  public void awaitOptions(Set<String> options) {
    await(options::contains, _ -> {});
  }

  private void await(Predicate<String> options, Consumer<Optional<String>> status) {
    Optional<ListenAddress> awaited = Optional.empty();
    while (true) {
      Optional<ListenAddress> missing = firstMissing(options);
      if (!missing.equals(awaited)) {
        awaited.ifPresent(address -> log.info("the local address " + address + " is available"));
        Optional<String> reason =
            missing.map(each -> "waiting for the local address " + each + ": " + diagnosis(each));
        reason.ifPresent(host::onWait);
        reason.ifPresent(log::warn);
        status.accept(reason);
        awaited = missing;
      }
      if (missing.isEmpty()) {
        return;
      }
      if (waitedNs >= timeout.toNanos()) {
        throw new NodeFailure(
            "cannot bind %s after %d s: %s; correct the option, or assign the address"
                .formatted(missing.get(), timeout.toSeconds(), diagnosis(missing.get())),
            null);
      }
      sleep();
    }
  }

  private Optional<ListenAddress> firstMissing(Predicate<String> options) {
    return addresses.stream()
        .filter(each -> options.test(each.option()) && host.isMissing(each.address()))
        .findFirst();
  }

  private void sleep() {
    long startNs = host.nanoTime();
    try {
      host.sleep(POLL_INTERVAL);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeFailure("interrupted while waiting for a local address", null);
    }
    waitedNs += host.nanoTime() - startNs;
  }

  /// Explains why an address cannot be bound, so that a mistyped one is easy to spot.
  private static String diagnosis(ListenAddress missing) {
    List<InetAddress> assigned;
    try {
      assigned =
          NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList();
    } catch (SocketException _) {
      assigned = List.of(); // The JDK also throws if no interface has an address.
    }
    boolean isIpv6 = missing.address() instanceof Inet6Address;
    if (isIpv6 && assigned.contains(missing.address())) {
      return "it is tentative, or duplicate address detection has failed (see 'ip address')";
    }
    List<String> sameFamily =
        assigned.stream()
            .filter(each -> (each instanceof Inet6Address) == isIpv6 && !each.isLinkLocalAddress())
            .map(NetUtil::toAddressString)
            .sorted()
            .toList();
    return "no interface has it (this host has %s%s)%s"
        .formatted(
            sameFamily.isEmpty()
                ? "no address of that family"
                : sameFamily.stream().limit(MAX_LISTED).collect(Collectors.joining(", ")),
            sameFamily.size() > MAX_LISTED ? " and more" : "",
            isIpv6 ? ", or disable_ipv6 is set on its interface" : "");
  }

  /// Whether `error` was caused by EADDRNOTAVAIL, as when an address is removed after the wait.
  public static boolean isCausedByMissingAddress(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if ((cause instanceof KernelException kernel && kernel.errno() == Errno.EADDRNOTAVAIL)
          || (cause instanceof BindException
              && LibcMessages.isCausedBy(cause, "Cannot assign requested address"))) {
        return true;
      }
    }
    return false;
  }

  /// Whether `error` is a failed DNS lookup of a command that listens on a host name. At boot, the
  /// name may resolve later.
  public static boolean isCausedByUnresolvedName(Throwable error, CommandSpec command) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnknownHostException) {
        return ListenAddress.hasHostName(command);
      }
    }
    return false;
  }

  private static final class SystemHost implements Host {
    @Override
    public boolean isMissing(InetAddress address) {
      return ListenAddress.isMissing(address);
    }

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      Thread.sleep(duration);
    }

    @Override
    public void onWait(String reason) {
      // There is nothing to clean up yet. The command's own handler replaces this one.
      SystemSignal.on("TERM", () -> System.exit(0));
      Systemd.notifier().accept("STATUS=not ready: " + reason);
    }
  }
}
