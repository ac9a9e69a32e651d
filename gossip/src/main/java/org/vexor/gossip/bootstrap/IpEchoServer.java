package org.vexor.gossip.bootstrap;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.base.Shutdown;
import org.vexor.base.host.FileDescriptors;
import org.vexor.base.net.DeadlineInputStream;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.packet.Endpoint;

/// An IP echo server. It returns the client's address and the shred version, and probes the ports
/// that the client lists. Each connection runs on a virtual thread. Thread-safe.
public final class IpEchoServer implements AutoCloseable {
  /// Maximum number of concurrent connections; further ones wait in the kernel's backlog.
  public static final int MAXIMUM_CONNECTIONS = 64;

  private static final System.Logger LOG = System.getLogger(IpEchoServer.class.getName());
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int PROBE_TIMEOUT_MS = 1_000;

  private final ServerSocket server;
  private final int shredVersion;
  private final Thread acceptor = Thread.ofVirtual().name("ip-echo").unstarted(this::accept);
  private final Semaphore connectionPermits = new Semaphore(MAXIMUM_CONNECTIONS);
  private final AtomicLong answered = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  private IpEchoServer(ServerSocket server, int shredVersion) {
    this.server = server;
    this.shredVersion = shredVersion;
  }

  /// Starts listening on the TCP address `bind`. Clients expect its port number to equal that of
  /// the node's UDP gossip port.
  ///
  /// @throws IOException if the address cannot be bound
  public static IpEchoServer start(Endpoint bind, int shredVersion) throws IOException {
    var socket = new ServerSocket();
    try {
      socket.setReuseAddress(true);
      socket.bind(bind.toSocketAddress());
    } catch (IOException e) {
      socket.close();
      throw new IOException("IP echo cannot listen on TCP " + bind + ": " + e.getMessage(), e);
    }
    var server = new IpEchoServer(socket, shredVersion);
    server.acceptor.start();
    return server;
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        connectionPermits.acquire();
        Socket client = server.accept();
        Thread.ofVirtual().name("ip-echo-client").start(() -> serve(client));
      } catch (IOException e) {
        connectionPermits.release();
        if (!server.isClosed()) {
          FileDescriptors.PROCESS.pauseAfterAcceptFailure(localEndpoint(), e);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      byte[] request =
          new DeadlineInputStream(client, REQUEST_TIMEOUT).readNBytes(IpEcho.REQUEST_BYTES);
      Optional<IpEcho.Ports> ports = IpEcho.readRequest(request);
      if (ports.isEmpty()) {
        refused.incrementAndGet();
        return;
      }
      InetAddress from = client.getInetAddress();
      probe(from, ports.get());
      IpAddress address = IpAddress.of(Endpoint.of(from, 0));
      // Count before the write, so that the count is current once the client has its response.
      answered.incrementAndGet();
      client
          .getOutputStream()
          .write(IpEcho.response(new EchoAnswer(address, OptionalInt.of(shredVersion))));
      client.getOutputStream().flush();
    } catch (IOException e) {
      refused.incrementAndGet(); // The client disconnected or timed out.
    } finally {
      connectionPermits.release();
    }
  }

  /// Connects to each TCP port and sends one byte to each UDP port, only at the client's own
  /// address.
  private static void probe(InetAddress from, IpEcho.Ports ports) {
    for (int port : ports.tcp()) {
      if (port != 0) {
        try (var socket = new Socket()) {
          socket.connect(new InetSocketAddress(from, port), PROBE_TIMEOUT_MS);
        } catch (IOException e) {
          LOG.log(
              System.Logger.Level.DEBUG, "IP echo: TCP port {0} of {1} is unreachable", port, from);
        }
      }
    }
    for (int port : ports.udp()) {
      if (port != 0) {
        try (var socket = new DatagramSocket()) {
          socket.send(new DatagramPacket(new byte[1], 1, from, port));
        } catch (IOException e) {
          LOG.log(
              System.Logger.Level.DEBUG, "IP echo: cannot send to UDP port {0} of {1}", port, from);
        }
      }
    }
  }

  /// Returns the bound address.
  public Endpoint localEndpoint() {
    return Endpoint.of(server.getInetAddress(), server.getLocalPort());
  }

  /// Returns the number of requests answered.
  public long answered() {
    return answered.get();
  }

  /// Returns the number of connections that sent an invalid request, timed out or failed.
  public long refused() {
    return refused.get();
  }

  @Override
  public void close() {
    try {
      server.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the IP echo server: {0}", e.getMessage());
    }
    // The port stays bound until the pending accept() has returned.
    acceptor.interrupt();
    Shutdown.join(acceptor);
  }
}
