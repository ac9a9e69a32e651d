package org.vexor.packet.connected;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.EpollSet;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SocketOption;
import org.vexor.linux.socket.UdpSocket;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.TrafficCounters;

/// The connected UDP sockets of an engine, which share one epoll instance and their send and
/// receive buffers. Outgoing datagrams are staged (copied to the send buffer) until the next
/// [#flush]. Not thread-safe, except for the counters.
public final class ConnectedSockets implements AutoCloseable {
  /// The number of bytes before each received payload that a [PeerHandler] may overwrite with
  /// headers.
  public static final int HEADROOM = 64;

  /// The maximum number of sockets that are read in one call of [#receive]. Any other ready sockets
  /// are read first in the next call.
  private static final int MAX_READY_SOCKETS = 128;

  /// An upper bound on the size of a UDP payload.
  static final int MAX_MESSAGE_BYTES = 65_536;

  /// The requested SO_RCVBUF of each socket, sized to absorb a peer's bursts.
  private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

  private final EpollSet epoll = new EpollSet(MAX_READY_SOCKETS);
  private final TrafficCounters counters = new TrafficCounters();

  /// The shared send buffer. The datagrams of each socket form a linked list in it, from
  /// `socket.head` to `socket.tail`; both are [Staging#NONE] if the list is empty.
  private final Staging staging = new Staging();

  private final ConnectedSender sender = new ConnectedSender(staging, counters);
  private final ConnectedReceiver receiver = new ConnectedReceiver(counters);
  private final List<ConnectedSocket> socketsToFlush = new ArrayList<>();

  /// The open sockets by index, which epoll reports for a ready socket. Unused entries are null.
  private ConnectedSocket[] sockets = new ConnectedSocket[64];

  /// The indexes in [#sockets] that closed sockets have freed.
  private final List<Integer> freeIndexes = new ArrayList<>();

  /// The lowest index in [#sockets] that has never been used.
  private int nextIndex;

  /// The number of open sockets.
  private final AtomicInteger openCount = new AtomicInteger();

  /// Whether [#flush] is running. It calls [PeerHandler#failed], which may send or flush.
  private boolean isFlushing;

  private boolean isClosed;

  /// Creates an empty set of sockets.
  ///
  /// @throws KernelException if an epoll instance cannot be created (too many open files)
  public ConnectedSockets() {}

  /// Opens a socket on an ephemeral port and connects it to `peer`.
  ///
  /// @throws PortException if this set is closed or a system call fails, for example without a
  ///   route to the peer or a free file descriptor
  public ConnectedSocket open(Endpoint peer, PeerHandler handler) {
    if (isClosed) {
      throw new PortException("cannot open a socket to " + peer + ": the engine is closed");
    }
    UdpSocket socket = null;
    try {
      socket = UdpSocket.open(peer.isIpv4() ? AddressFamily.INET : AddressFamily.INET6);
      configure(socket, peer);
      int index = freeIndexes.isEmpty() ? nextIndex++ : freeIndexes.removeLast();
      if (index == sockets.length) {
        sockets = Arrays.copyOf(sockets, 2 * sockets.length);
      }
      epoll.add(socket.descriptor(), EpollSet.EPOLLIN, index);
      var local = new Endpoint(socket.localHigh(), socket.localLow(), socket.localPort());
      var opened = new ConnectedSocket(this, socket, local, peer, handler, index);
      sockets[index] = opened;
      int _ = openCount.incrementAndGet();
      return opened;
    } catch (KernelException e) {
      if (socket != null) {
        socket.close();
      }
      throw PortException.of("socket to " + peer, e);
    }
  }

  private static void configure(UdpSocket socket, Endpoint peer) {
    boolean ipv4 = peer.isIpv4();
    socket.set(
        ipv4 ? SocketOption.IP_MTU_DISCOVER : SocketOption.IPV6_MTU_DISCOVER,
        SocketOption.PMTUDISC_DO);
    // qemu-user lacks this option. The kernel's drops are then not counted.
    int _ = socket.trySet(SocketOption.SO_RXQ_OVFL, 1);
    // UDP_GRO exists since Linux 5.0. Without it, datagrams are received individually.
    int _ = socket.trySet(SocketOption.UDP_GRO, 1);
    // The kernel silently caps the value at `net.core.rmem_max`.
    socket.set(SocketOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
    socket.connect(peer.high(), peer.low(), peer.port());
  }

  /// Returns the number of open sockets. Thread-safe.
  public int open() {
    return openCount.get();
  }

  /// Returns the totals of all sockets, including closed ones. Thread-safe.
  public TrafficCounters counters() {
    return counters;
  }

  /// Returns a view of the memory that holds every received payload. The buffers passed to
  /// [PeerHandler#received] are views of the same memory, so their positions are also valid indexes
  /// into this view. The memory is never reallocated.
  public ByteBuffer memory() {
    return receiver.memory();
  }

  /// Returns a file descriptor that is readable whenever any of the sockets is readable.
  FileDescriptor file() {
    return epoll.file();
  }

  /// Copies a datagram for the next flush, flushing first if the send buffer is full.
  ///
  /// @return false if the datagram is too large, the socket was closed during that flush, or the
  ///   send buffer is full while it is being flushed
  boolean stage(ConnectedSocket socket, ByteBuffer payload) {
    int length = payload.remaining();
    if (length > MAX_MESSAGE_BYTES) {
      counters.dropped(DropReason.SEND_TOO_LARGE, 1);
      return false;
    }
    if (!staging.hasRoom(length)) {
      if (isFlushing) {
        counters.dropped(DropReason.SEND_REFUSED, 1);
        return false;
      }
      int _ = flush();
      if (socket.isClosed()) {
        counters.dropped(DropReason.PORT_CLOSED, 1);
        return false;
      }
    }
    if (socket.tail == Staging.NONE) {
      socketsToFlush.add(socket);
    }
    staging.add(socket, payload);
    return true;
  }

  /// Sends the staged datagrams, and counts those that cannot be sent as dropped. A call from
  /// [PeerHandler#failed] during a flush returns 0; the running flush sends the handler's
  /// datagrams.
  ///
  /// @return the number of datagrams that the kernel accepted
  public int flush() {
    if (isFlushing || staging.isEmpty()) {
      return 0;
    }
    int sent = 0;
    isFlushing = true;
    try {
      // This loop uses an index instead of an iterator: a handler that is notified of a send
      // failure may send another datagram, which appends to the list.
      for (int i = 0; i < socketsToFlush.size(); i++) {
        sent += sender.send(socketsToFlush.get(i));
      }
    } finally {
      isFlushing = false;
    }
    socketsToFlush.clear();
    staging.clear();
    return sent;
  }

  /// Receives from the sockets that are ready. Both the number of sockets and the number of
  /// datagrams per socket are limited in each call.
  ///
  /// @return the number of datagrams delivered
  public int receive() {
    if (openCount.getPlain() == 0) {
      return 0;
    }
    int ready = epoll.poll();
    int work = 0;
    for (int i = 0; i < ready; i++) {
      ConnectedSocket socket = sockets[(int) epoll.data(i)];
      if (socket != null && !socket.isClosed()) {
        work += receiver.receive(socket);
      }
    }
    return work;
  }

  /// Unregisters a socket that is being closed, and drops its staged datagrams.
  void onSocketClosed(ConnectedSocket socket) {
    sockets[socket.index()] = null;
    freeIndexes.add(socket.index());
    int _ = openCount.decrementAndGet();
    sender.drop(socket.head);
    socket.head = Staging.NONE;
    // The socket stays in `socketsToFlush`, because `flush` may be iterating over that list.
    socket.tail = Staging.NONE;
  }

  /// Closes all sockets and the epoll instance.
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      for (ConnectedSocket socket : sockets) {
        if (socket != null) {
          socket.close();
        }
      }
      epoll.close();
    }
  }
}
