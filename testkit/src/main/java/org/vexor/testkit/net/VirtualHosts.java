package org.vexor.testkit.net;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.vexor.testkit.Await;

/// Two network namespaces connected by a veth pair, managed with `ip`.
///
/// ```
///   left namespace                      right namespace
///   v0  10.77.0.1/24  fd77::1/64  ----  v0  10.77.0.2/24  fd77::2/64
/// ```
///
/// Namespace names are unique per process and call, so instances can coexist. [#close] or a
/// shutdown hook removes both namespaces. Requires root: annotate the test with [RequiresRoot].
///
/// To open sockets in a host, move the calling thread into [Host#path()] with [NetworkNamespace].
public final class VirtualHosts implements AutoCloseable {
  private static final AtomicInteger SERIAL = new AtomicInteger();

  private final Host left;
  private final Host right;
  private final Options options;
  private final Thread hook;

  private VirtualHosts(Host left, Host right, Options options) {
    this.left = left;
    this.right = right;
    this.options = options;
    this.hook = new Thread(this::remove, "remove-" + left.namespace);
  }

  /// Creates two hosts with [Options#standard()].
  public static VirtualHosts create(String prefix) {
    return create(prefix, Options.standard());
  }

  /// Creates two hosts.
  ///
  /// @param prefix up to 20 characters; the namespaces are `prefix-PID-SERIAL-left` and `-right`
  /// @throws IllegalStateException with the output of the failed command, after cleaning up
  public static VirtualHosts create(String prefix, Options options) {
    String name = prefix + "-" + ProcessHandle.current().pid() + "-" + SERIAL.incrementAndGet();
    VirtualHosts hosts =
        new VirtualHosts(
            new Host(name + "-left", "10.77.0.1", "fd77::1"),
            new Host(name + "-right", "10.77.0.2", "fd77::2"),
            options);
    Runtime.getRuntime().addShutdownHook(hosts.hook);
    try {
      Shell.run("ip", "netns", "add", hosts.left.namespace);
      Shell.run("ip", "netns", "add", hosts.right.namespace);
      hosts.join();
      return hosts;
    } catch (RuntimeException e) {
      hosts.close();
      throw e;
    }
  }

  /// Deletes the veth pair, as if the driver had been unloaded.
  public void cut() {
    left.ip("link", "del", "v0");
  }

  /// Creates the veth pair. After [#cut], `v0` has the same IP addresses but a new index and MAC
  /// address.
  public void join() {
    String queues = Integer.toString(options.queues);
    // The pair is created inside the left namespace, to avoid clashes with the real host's
    // interface names.
    String mtu = Integer.toString(options.mtu);
    String[] end = {"mtu", mtu, "numrxqueues", queues, "numtxqueues", queues};
    List<String> command =
        new ArrayList<>(List.of("ip", "-n", left.namespace, "link", "add", "v0"));
    command.addAll(List.of(end));
    command.addAll(List.of("type", "veth", "peer", "name", "v0", "netns", right.namespace));
    command.addAll(List.of(end));
    Shell.run(command.toArray(String[]::new));
    for (Host host : new Host[] {left, right}) {
      if (options.queues > 1) {
        host.run("ethtool", "-L", "v0", "rx", queues, "tx", queues);
      }
      if (!options.transmitChecksumOffload) {
        host.run("ethtool", "-K", "v0", "tx", "off");
      }
      host.ip("addr", "add", host.ipv4 + "/24", "dev", "v0");
      if (options.ipv6) {
        // nodad skips the second that duplicate address detection takes.
        host.ip("-6", "addr", "add", host.ipv6 + "/64", "dev", "v0", "nodad");
      } else {
        host.run("sysctl", "-qw", "net.ipv6.conf.v0.disable_ipv6=1");
      }
      host.ip("link", "set", "lo", "up");
      host.ip("link", "set", "v0", "up");
    }
    left.awaitRunning("v0");
    right.awaitRunning("v0");
  }

  /// Returns the first host.
  public Host left() {
    return left;
  }

  /// Returns the second host.
  public Host right() {
    return right;
  }

  /// Removes both namespaces. Idempotent.
  @Override
  public void close() {
    remove();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and the hook runs anyway.
      assert e.getMessage() != null;
    }
  }

  private void remove() {
    // Fails harmlessly if the namespace does not exist.
    Shell.attempt("ip", "netns", "del", left.namespace);
    Shell.attempt("ip", "netns", "del", right.namespace);
  }

  /// A namespace with the interface `v0`.
  ///
  /// @param namespace the name for `ip netns`
  /// @param ipv4 the IPv4 address of `v0`
  /// @param ipv6 the IPv6 address of `v0`, assigned only with [Options#ipv6()]
  public record Host(String namespace, String ipv4, String ipv6) {
    /// Returns the interface name within the namespace.
    public String interfaceName() {
      return "v0";
    }

    /// Returns the namespace file for setns(2).
    public Path path() {
      return Path.of("/run/netns", namespace);
    }

    /// Returns the MAC address of `v0`.
    public byte[] mac() {
      String[] parts = run("cat", "/sys/class/net/v0/address").strip().split(":", -1);
      byte[] mac = new byte[parts.length];
      for (int i = 0; i < mac.length; i++) {
        mac[i] = (byte) Integer.parseInt(parts[i], 16);
      }
      return mac;
    }

    /// Returns the interface index of `v0`.
    public int interfaceIndex() {
      return Integer.parseInt(run("cat", "/sys/class/net/v0/ifindex").strip());
    }

    /// Waits until an interface is operational. The kernel may apply a carrier change up to a
    /// second after the command that caused it.
    public void awaitRunning(String name) {
      Await.until(
          name + " to be operational in " + namespace,
          () -> ip("link", "show", "dev", name).contains(" state UP "));
    }

    /// Runs `ip ARGUMENTS` in this namespace and returns its output. The command must succeed.
    public String ip(String... arguments) {
      String[] command = new String[arguments.length + 3];
      command[0] = "ip";
      command[1] = "-n";
      command[2] = namespace;
      System.arraycopy(arguments, 0, command, 3, arguments.length);
      return Shell.run(command);
    }

    /// Runs a program in this namespace and returns its output. The program must succeed.
    public String run(String... program) {
      String[] command = new String[program.length + 4];
      command[0] = "ip";
      command[1] = "netns";
      command[2] = "exec";
      command[3] = namespace;
      System.arraycopy(program, 0, command, 4, program.length);
      return Shell.run(command);
    }
  }

  /// The configuration of the veth pair.
  ///
  /// @param queues the number of receive and of transmit queues at each end
  /// @param mtu in bytes; above 3506, a native XDP program cannot be attached
  /// @param ipv6 whether the interfaces have IPv6 addresses
  /// @param transmitChecksumOffload whether to keep veth's default checksum offload, with which
  ///   AF_XDP sees incomplete checksums
  public record Options(int queues, int mtu, boolean ipv6, boolean transmitChecksumOffload) {
    /// Returns options with one queue, MTU 1500, IPv6 and no checksum offload.
    public static Options standard() {
      return new Options(1, 1500, true, false);
    }

    /// Returns a copy with the given number of queues.
    public Options withQueues(int number) {
      return new Options(number, mtu, ipv6, transmitChecksumOffload);
    }

    /// Returns a copy with the given MTU.
    public Options withMtu(int bytes) {
      return new Options(queues, bytes, ipv6, transmitChecksumOffload);
    }
  }
}
