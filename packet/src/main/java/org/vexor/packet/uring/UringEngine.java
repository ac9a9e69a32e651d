package org.vexor.packet.uring;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.uring.UringProbe;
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

/// An engine that receives from all of its UDP sockets through one io_uring.
///
/// The kernel receives into provided buffers, with no copy or allocation in user space. Sending
/// uses sendmmsg(2) with GSO, which is cheaper than sending through io_uring even when the
/// datagrams go to 64 different peers.
///
/// The engine uses at most 65536 receive frames, because buffer IDs have 16 bits.
///
/// The io_uring belongs to the first thread that calls [#doWork] or [#await], and is recreated if
/// another thread starts calling them. While the owning thread is alive, other threads cannot
/// cancel its receive requests. A port that another thread closes therefore stays bound until the
/// io_uring is recreated or the engine is closed.
public final class UringEngine implements SocketEngine {
  private final Instant createdAt;
  private final UringReceiver receiver;
  private final SocketPorts ports;

  /// Creates an engine after testing multishot receive on the loopback interface, which takes less
  /// than a millisecond.
  ///
  /// @throws PortException with a suggested fix if io_uring is missing, too old or disabled
  public UringEngine(EngineOptions options, Clock clock) {
    createdAt = clock.instant();
    if (UringProbe.run() instanceof UringProbe.Unsupported unsupported) {
      throw new PortException("io_uring not opened: " + unsupported.reason(), unsupported.remedy());
    }
    try {
      ports = new SocketPorts(options, /* awaitInput= */ true);
    } catch (KernelException e) {
      throw PortException.of("io_uring", e);
    }
    try {
      receiver = new UringReceiver(options, ports.event());
    } catch (KernelException e) {
      ports.close();
      throw PortException.of("io_uring", e);
    }
  }

  public UringEngine(EngineOptions options) {
    this(options, Clock.systemUTC());
  }

  @Override
  public PacketPort open(
      PortOptions portOptions, DatagramHandler handler, TrafficCounters... alsoCounted) {
    SocketPort port = ports.open(portOptions, handler, alsoCounted, receiver::remove);
    receiver.add(port);
    return port;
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
  public int doWork() {
    if (ports.isClosed()) {
      return 0;
    }
    int work = receiver.receive() + ports.serve() + ports.flush();
    if (work == 0) {
      ports.idle();
    }
    return work;
  }

  @Override
  public void await(long timeoutNs) {
    if (ports.isClosed()) {
      return;
    }
    // A wait in io_uring_enter would count as iowait, and keep the carrier of a virtual thread.
    receiver.setSignalling(true);
    if (receiver.prepareToWait()) {
      ports.await(timeoutNs);
    }
    receiver.setSignalling(false);
  }

  @Override
  public void wakeup() {
    ports.wakeup();
  }

  @Override
  public void release(long frame) {
    receiver.release(frame);
  }

  @Override
  public BackendReport report() {
    return new BackendReport(
        Backend.IO_URING,
        receiver.mode(),
        createdAt,
        List.of(BackendReport.Attempt.inUse(Backend.IO_URING)));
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
    receiver.close();
  }
}
