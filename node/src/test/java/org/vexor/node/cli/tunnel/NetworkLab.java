package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// A test network of four namespaces. The router also runs the test server and DNS, stands for a
/// LAN printer (192.0.2.50), and sends IPv6 router advertisements. The laptop does NAT for the
/// container as Docker does, and publishes the container's port 80 as its own port 8080.
///
/// ```
/// container ─172.17.0.0/24─ laptop ─192.0.2.0/24─ router ─198.51.100.0/24─ proxyHost
/// ```
final class NetworkLab implements AutoCloseable {
  /// The address of the test server, which stands for a site on the Internet.
  static final String SERVER = "203.0.113.80";

  static final String SERVER_V6 = "2001:db8:80::80";

  /// The address of the name server, which runs on the router.
  static final String DNS = "203.0.113.53";

  /// The TCP and UDP port of the test server.
  static final int PORT = 8001;

  /// The host that runs the tunnel client.
  final Host laptop;

  final Host router;

  /// The host that runs the MASQUE proxy.
  final Host proxyHost;

  final Host container;
  private final Path directory;
  private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();
  private final Process dnsmasq;

  NetworkLab(Path directory) throws IOException {
    for (String program : List.of("/usr/sbin/nft", "/usr/sbin/dnsmasq", "/usr/bin/tcpdump")) {
      Assumptions.assumeTrue(Files.isExecutable(Path.of(program)), program + " is not installed");
    }
    this.directory = directory;
    VirtualHosts clientHosts = createHostPair();
    VirtualHosts serverHosts = createHostPair();
    laptop = clientHosts.left();
    container = clientHosts.right();
    router = serverHosts.left();
    proxyHost = serverHosts.right();
    sh(
        router,
        """
        ip link add lan type veth peer name eth0 netns %s
        ip link add wan type veth peer name eth0 netns %s
        sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
        for a in 192.0.2.1/24 192.0.2.50/24 2001:db8:1::1/64; do ip addr add $a dev lan; done
        for a in 198.51.100.1/24 2001:db8:2::1/64; do ip addr add $a dev wan; done
        for a in 203.0.113.80 203.0.113.53 2001:db8:80::80; do ip addr add $a dev lo; done
        ip link set lan up; ip link set wan up
        """
            .formatted(laptop.namespace(), proxyHost.namespace()));
    sh(
        proxyHost,
        """
        for a in 198.51.100.2/24 198.51.100.3/24; do ip addr add $a dev eth0; done
        ip link set eth0 up; ip route add default via 198.51.100.1
        """);
    sh(
        laptop,
        """
        sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.eth0.accept_ra=2 net.ipv6.conf.all.forwarding=1
        ip addr add 192.0.2.2/24 dev eth0; ip link set eth0 up; ip route add default via 192.0.2.1
        ip link add docker0 type bridge; ip link add c0 type veth peer name eth0 netns %s
        for a in 172.17.0.1/24 fd17::1/64; do ip addr add $a dev docker0; done
        ip link set c0 master docker0 up; ip link set docker0 up
        nft 'add table inet docker
          add chain inet docker out { type nat hook postrouting priority 100; }
          add rule inet docker out iifname docker0 oifname != docker0 masquerade
          add chain inet docker in { type nat hook prerouting priority -100; }
          add rule inet docker in tcp dport 8080 dnat ip to 172.17.0.2:80'
        """
            .formatted(container.namespace()));
    sh(
        container,
        """
        for a in 172.17.0.2/24 fd17::2/64; do ip addr add $a dev eth0; done
        ip link set eth0 up; ip route add default via 172.17.0.1; ip route add default via fd17::1
        """);
    Files.writeString(directory.resolve("auth"), "basic alice secret\n");
    Files.writeString(
        Files.createDirectories(directory.resolve("etc")).resolve("resolv.conf"),
        "nameserver " + DNS + "\n");
    Path hostsFile = Files.writeString(directory.resolve("names"), "198.51.100.2 proxy.test\n");
    dnsmasq =
        spawn(
            router,
            "dnsmasq",
            "dnsmasq -d -C /dev/null -R -h -z --local=/test/example.com/ --leasefile-ro -H "
                + hostsFile
                + " --ra-param=*,4,1800 -F 2001:db8:1::,ra-only -F 2001:db8:2::,ra-only");
    await(
        "router advertisements",
        () -> Stream.of(laptop, proxyHost).allMatch(NetworkLab::hasAdvertisedRoute));
    startServer(router, SERVER, PORT);
    startServer(router, SERVER_V6, PORT);
  }

  /// Creates two network namespaces without a link between them; the lab adds its own links.
  private VirtualHosts createHostPair() {
    VirtualHosts hosts = VirtualHosts.create("vxlab");
    resources.push(hosts::close);
    hosts.cut();
    for (Host host : List.of(hosts.left(), hosts.right())) {
      sh(
          host,
          "sysctl -qw net.ipv4.ip_forward=0 net.ipv6.conf.default.accept_dad=0 net.ipv4.conf.all.rp_filter=2");
    }
    return hosts;
  }

  /// Whether `host` has an IPv6 default route from a router advertisement.
  static boolean hasAdvertisedRoute(Host host) {
    return host.ip("-6", "route", "show", "default").contains("proto ra");
  }

  /// Runs a shell script on `host`, stopping at the first error, and returns its output.
  static String sh(Host host, String script) {
    return host.run("sh", "-ec", script);
  }

  /// Starts a program on `host`. Its output goes to the file `name` in the lab's directory.
  Process spawn(Host host, String name, String command) throws IOException {
    Process process =
        new ProcessBuilder("ip", "netns", "exec", host.namespace(), "sh", "-fc", "exec " + command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name).toFile())
            .start();
    resources.push(process::destroyForcibly);
    return process;
  }

  /// Starts Vexor in a private mount namespace whose `resolv.conf` points to [#DNS]. Programs in
  /// the lab's directory come first on its PATH.
  VexorProcess spawnCommand(Host host, String arguments) throws IOException {
    String mounts =
        "mount -t tmpfs run /run && mount -t overlay -o lowerdir=%s:/etc etc /etc && exec \"$@\""
            .formatted(directory.resolve("etc"));
    VexorProcess process =
        VexorProcess.startWithWrapper(
            List.of(
                "ip",
                "netns",
                "exec",
                host.namespace(),
                "env",
                "PATH=" + directory + ":" + System.getenv("PATH"),
                "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "unshare",
                "-m",
                "sh",
                "-c",
                mounts,
                "-"),
            arguments.split(" ", -1));
    resources.push(process::close);
    return process;
  }

  private VexorProcess spawnVexor(Host host, String arguments) throws IOException {
    return spawnCommand(host, arguments.strip() + " --status-socket none");
  }

  /// Waits until a process has printed `readyText`.
  private static VexorProcess awaitReady(VexorProcess process, String readyText) {
    process.await(
        () ->
            process.out().toString().contains(readyText)
                || ProcessHandle.of(process.pid()).isEmpty());
    assertTrue(
        process.out().toString().contains(readyText), () -> process.out() + " " + process.err());
    return process;
  }

  /// Starts a proxy with NAT egress on the proxy host, and points the DNS name `proxy.test` at it.
  ///
  /// @param poolNumber the N in the proxy's address pools `10.N.0.0/24` and `fdN::/64`
  VexorProcess startProxy(String address, int poolNumber) throws IOException {
    Files.writeString(directory.resolve("names"), address + " proxy.test\n");
    sh(router, "kill -HUP " + dnsmasq.pid());
    return awaitReady(spawnProxy(address, poolNumber), "IP tunnels");
  }

  /// Starts a proxy without waiting for it.
  VexorProcess spawnProxy(String address, int poolNumber) throws IOException {
    return spawnProxy(
        address, "--ip-pool 10.%1$d.0.0/24 --ip-pool fd%1$d::/64".formatted(poolNumber));
  }

  /// Starts a proxy on 198.51.100.2 that assigns no IPv6 addresses.
  VexorProcess startIpv4Proxy() throws IOException {
    return awaitReady(spawnProxy("198.51.100.2", "--ip-pool 10.99.0.0/24"), "IP tunnels");
  }

  /// Starts a proxy on 198.51.100.2 that advertises only these routes.
  VexorProcess startProxyWithRoutes(String... routes) throws IOException {
    String options = "--ip-pool 10.99.0.0/24 --ip-route " + String.join(" --ip-route ", routes);
    return awaitReady(spawnProxy("198.51.100.2", options), "IP tunnels");
  }

  private VexorProcess spawnProxy(String address, String pools) throws IOException {
    return spawnVexor(
        proxyHost,
        ("proxy --listen %1$s:443 --cert-name proxy.test --self-signed %2$s/pki --auth %2$s/auth"
                + " --allow 203.0.113.0/24 --allow 2001:db8:80::/64"
                + " %3$s --ip-egress nat")
            .formatted(address, directory, pools));
  }

  /// Starts `vexor tunnel` on the laptop, and waits for the start-up line that shows it is ready.
  ///
  /// @param arguments the subcommand, `ip` or `transparent`, and any further options
  VexorProcess startTunnel(String arguments) throws IOException {
    return awaitReady(
        spawnTunnel(arguments), arguments.startsWith("ip") ? ": addresses" : "goes through");
  }

  /// Starts `vexor tunnel` without waiting for it.
  VexorProcess spawnTunnel(String arguments) throws IOException {
    return spawnVexor(
        laptop,
        "tunnel %s --proxy proxy.test:443 --ca %s/pki/ca.pem --auth alice:secret"
            .formatted(arguments, directory));
  }

  /// Returns the host's interfaces, static neighbours, routes, routing rules, firewall rules and
  /// routing-related sysctls as text.
  static String networkState(Host host) {
    return sh(
        host,
        """
        ip -4 route show table all; ip -6 route show table all | sed 's/expires [0-9]*sec//' | sort
        ip -br link | cut -d ' ' -f 1; ip neigh show nud permanent | sort; ip rule; ip -6 rule; nft list ruleset
        sysctl -a -r 'forward|accept_ra$|rp_filter|src_valid_mark'
        """);
  }

  static void kill(VexorProcess process) throws InterruptedException {
    process.close();
    int _ = process.awaitExit();
  }

  static void await(String description, BooleanSupplier condition) {
    Await.until(description, condition::getAsBoolean);
  }

  /// Runs a task on a new thread in the host's network namespace.
  static <T> CompletableFuture<T> runOn(Host host, Callable<T> task) {
    var result = new CompletableFuture<T>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (var _ = NetworkNamespace.enter(host.path())) {
                result.complete(task.call());
              } catch (Exception e) {
                result.completeExceptionally(e);
              }
            });
    return result;
  }

  /// Starts TCP and UDP servers that reply to each byte or datagram with the sender's address. A
  /// UDP reply is padded with zeros, or truncated, to the length of the request.
  void startServer(Host host, String address, int port) {
    ServerSocket tcpServer =
        runOn(host, () -> new ServerSocket(port, 50, InetAddress.ofLiteral(address))).join();
    DatagramSocket udpServer =
        runOn(host, () -> new DatagramSocket(port, InetAddress.ofLiteral(address))).join();
    resources.push(tcpServer);
    resources.push(udpServer);
    var _ =
        runOn(
            host,
            () -> {
              while (true) {
                Socket accepted = tcpServer.accept();
                resources.push(accepted);
                var _ = runOn(host, () -> replyWithPeerAddress(accepted));
              }
            });
    var _ =
        runOn(
            host,
            () -> {
              while (true) {
                var packet = new DatagramPacket(new byte[4_096], 4_096);
                udpServer.receive(packet);
                packet.setData(
                    Arrays.copyOf(
                        packet.getAddress().getHostAddress().getBytes(StandardCharsets.UTF_8),
                        packet.getLength()));
                udpServer.send(packet);
              }
            });
  }

  private static boolean replyWithPeerAddress(Socket socket) throws IOException {
    try (socket) {
      while (socket.getInputStream().read() >= 0) {
        new DataOutputStream(socket.getOutputStream())
            .writeUTF(socket.getInetAddress().getHostAddress());
      }
      return true;
    }
  }

  /// Opens a TCP connection from `host`. If `host` is the router, the source address is [#SERVER]
  /// or [#SERVER_V6].
  Socket connect(Host host, String address, int port) {
    return runOn(
            host,
            () -> {
              var socket = new Socket();
              resources.push(socket);
              if (host.equals(router)) {
                socket.bind(new InetSocketAddress(address.contains(":") ? SERVER_V6 : SERVER, 0));
              }
              socket.setSoTimeout(60_000);
              socket.connect(new InetSocketAddress(address, port), 2_000);
              return socket;
            })
        .join();
  }

  /// Returns the client address that a server from [#startServer] sees on an open connection.
  static String sourceAddressSeen(Socket socket) throws IOException {
    socket.getOutputStream().write(0);
    return new DataInputStream(socket.getInputStream()).readUTF();
  }

  /// Connects over TCP and returns the client address that the server sees. Returns the error text
  /// instead if the connection fails or does not close cleanly.
  String sourceSeenOverTcp(Host host, String address, int port) {
    try (Socket socket = connect(host, address, port)) {
      socket.setSoTimeout(3_000);
      String seen = sourceAddressSeen(socket);
      socket.shutdownOutput();
      return socket.getInputStream().read() < 0 ? seen : "extra bytes";
    } catch (IOException | CompletionException e) {
      return e.toString();
    }
  }

  /// Sends a datagram of `bytes` bytes, with [#PORT] as both source and destination port. Returns
  /// the client address that the server sees, or the error text.
  static String sourceSeenOverUdp(Host host, String address, int bytes) {
    return sourceSeenOverUdp(host, address, PORT, bytes);
  }

  /// Like [#sourceSeenOverUdp(Host, String, int)], to another destination port.
  static String sourceSeenOverUdp(Host host, String address, int port, int bytes) {
    return runOn(
            host,
            () -> {
              try (var socket = new DatagramSocket(PORT)) {
                socket.setSoTimeout(1_000);
                socket.connect(InetAddress.ofLiteral(address), port);
                var packet = new DatagramPacket(new byte[bytes], bytes);
                socket.send(packet);
                socket.receive(packet);
                return new String(packet.getData(), StandardCharsets.UTF_8).trim();
              }
            })
        .exceptionally(Throwable::toString)
        .join();
  }

  /// Sends the text `secret` over UDP every 20 ms, to detect leaks. Stops when the lab closes or a
  /// send fails.
  void startLeakProbe(Host host, String address, int port) {
    DatagramSocket socket = runOn(host, () -> new DatagramSocket()).join();
    resources.push(socket);
    var packet =
        new DatagramPacket(
            "secret".getBytes(StandardCharsets.UTF_8), 6, InetAddress.ofLiteral(address), port);
    var _ =
        runOn(
            host,
            () -> {
              while (true) {
                socket.send(packet);
                Thread.sleep(20);
              }
            });
  }

  @Override
  public void close() throws IOException {
    for (Closeable each : resources) {
      each.close();
    }
  }
}
