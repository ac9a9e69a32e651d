package org.vexor.packet.batch;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PolledDevice;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.SocketEngine;
import org.vexor.packet.socket.SocketPort;
import org.vexor.packet.socket.SocketPorts;

/// An engine that uses recvmmsg and sendmmsg, which move a whole batch of datagrams in one system
/// call.
///
/// It does not allocate per datagram. The kernel receives directly into the buffers that handlers
/// read (called frames), and sends from the memory that the application wrote. Only a port with
/// generic receive offload (GRO) needs one extra copy of each received datagram. With
/// [PortOptions#withReusePort], several engines can bind the same port and divide its flows among
/// them.
public final class BatchEngine implements SocketEngine {
  private final Instant openedAt;
  private final Receiver receiver;
  private final SocketPorts ports;

  /// Creates an engine.
  ///
  /// @param clock supplies the start time in the engine's report
  /// @throws PortException if the system is not Linux, or an eventfd cannot be created (too many
  ///   open files)
  public BatchEngine(EngineOptions options, Clock clock) {
    String osName = System.getProperty("os.name", "");
    if (!osName.equals("Linux")) {
      throw new PortException(
          "recvmmsg and sendmmsg need Linux, this is " + osName, "use the DatagramChannel engine");
    }
    openedAt = clock.instant();
    receiver = new Receiver(options);
    try {
      boolean awaitReadableSockets = true;
      ports = new SocketPorts(options, awaitReadableSockets);
    } catch (KernelException e) {
      throw PortException.of("engine", e);
    }
  }

  public BatchEngine(EngineOptions options) {
    this(options, Clock.systemUTC());
  }

  @Override
  public PacketPort open(
      PortOptions portOptions, DatagramHandler handler, TrafficCounters... parentCounters) {
    return ports.open(portOptions, handler, parentCounters, receiver::dropUndelivered);
  }

  @Override
  public void alsoAwait(List<FileDescriptor> descriptors) {
    ports.alsoAwait(descriptors);
  }

  @Override
  public boolean addDevice(PolledDevice device) {
    ports.addDevice(device);
    return true;
  }

  @Override
  public void removeDevice(PolledDevice device) {
    ports.removeDevice(device);
  }

  @Override
  public boolean enableGro(PacketPort port) {
    return port instanceof SocketPort socketPort
        && ports.list().contains(socketPort)
        && socketPort.enableGro();
  }

  @Override
  public int doWork() {
    // Recycle the frames that handlers retained and have since released.
    receiver.framePool().reclaim();
    int work = receiver.resumeDelivery();
    // `now()` returns a snapshot of the open ports, so handlers may open and close ports.
    for (SocketPort port : ports.now()) {
      work += receiver.receive(port);
    }
    // Poll the devices that were registered with `addDevice`, then send the queued datagrams.
    work += ports.serve() + ports.flush();
    if (work == 0) {
      // While there is no work, periodically check the kernel's drop counters.
      ports.idle();
    }
    return work;
  }

  @Override
  public void await(long timeoutNs) {
    if (!ports.isClosed() && !receiver.hasUndelivered()) {
      ports.await(timeoutNs);
    }
  }

  @Override
  public void wakeup() {
    ports.wakeup();
  }

  @Override
  public void release(long frame) {
    receiver.framePool().release(Math.toIntExact(frame));
  }

  @Override
  public BackendReport report() {
    return new BackendReport(
        Backend.UDP,
        "recvmmsg/sendmmsg",
        openedAt,
        List.of(BackendReport.Attempt.inUse(Backend.UDP)));
  }

  @Override
  public List<PacketPort> ports() {
    return ports.list();
  }

  @Override
  public TrafficCounters counters() {
    return ports.counters();
  }

  @Override
  public void close() {
    ports.close();
  }
}
