package org.vexor.linux.xdp.program;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.linux.MappedMemory;
import org.vexor.linux.bpf.BpfProgram;
import org.vexor.linux.bpf.XdpLink;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.xdp.XdpSocket;

/// The XDP program of one interface: UDP datagrams to what is open on the queue they came in by go
/// to the AF_XDP socket of that queue; everything else, and what finds no socket, goes to the
/// kernel.
///
/// Open is an address with a port on a queue, so a socket of another program on the same port and
/// another address, or an engine without this port on another queue, loses nothing. Ours is a whole
/// IPv4 or IPv6 datagram that fits a frame, untagged or with one 802.1Q tag, without IPv6 extension
/// headers. What is open and which sockets there are changes while it is attached. At first nothing
/// is open: everything passes.
///
/// Threading: any thread. Closing leaves an attached link to its owner, who closes that first.
public final class XdpFilter implements AutoCloseable {
  /// The queue is in the upper half.
  private static final long PORT_MASK = 0xffff_ffffL;

  private static final byte[] YES = {FilterMaps.OPEN};
  private static final byte[] NO = new byte[4];

  private final FilterMaps maps;
  private final BpfProgram program;
  private final int queues;

  /// How many addresses and queues each port is open on.
  private final int[] openings = new int[FilterMaps.PORTS];

  /// The keys in `open`, in order.
  private final Set<ByteBuffer> keys = new LinkedHashSet<>();

  private final Map<Integer, List<SourceRange>> allowed = new HashMap<>();
  private final Map<Integer, Integer> shredVersions = new HashMap<>();
  private boolean queuesCount = true;

  private XdpFilter(FilterMaps maps, BpfProgram program, int queues) {
    this.maps = maps;
    this.program = program;
    this.queues = queues;
  }

  /// Makes the maps and loads the program.
  ///
  /// @param queues receive queues of the interface
  /// @param maxFrameBytes longer frames pass to the kernel: the sockets' frames have no room for
  ///   them
  /// @param fragments whether frames of several buffers come (jumbo MTU on drivers that split)
  /// @throws org.vexor.linux.KernelException EPERM without CAP_BPF and CAP_NET_ADMIN
  public static XdpFilter load(int queues, int maxFrameBytes, boolean fragments) {
    return load(queues, maxFrameBytes, fragments, false);
  }

  /// As [#load(int, int, boolean)].
  ///
  /// @param generic whether it will be attached in generic mode, where neighbours on the same host
  ///   may hand over several datagrams as one: those pass to the kernel, which cuts them apart
  public static XdpFilter load(int queues, int maxFrameBytes, boolean fragments, boolean generic) {
    FilterMaps maps = FilterMaps.create(queues);
    try {
      byte[] code = FilterProgram.assemble(maps, maxFrameBytes, generic);
      return new XdpFilter(maps, BpfProgram.loadXdp("vexor_filter", code, fragments), queues);
    } catch (RuntimeException e) {
      maps.close();
      throw e;
    }
  }

  /// Drops what comes to a port from others than these senders; empty for no such limit. To be
  /// called before the port is opened.
  ///
  /// @throws org.vexor.linux.KernelException ENOSPC when there are over 16384 ranges
  public synchronized void allow(int port, List<SourceRange> senders) {
    List<SourceRange> before = allowed.getOrDefault(port, List.of());
    if (before.equals(senders)) {
      return;
    }
    senders.forEach(range -> maps.allowed().put(range.key(portKey(port)), YES));
    for (SourceRange gone : before) {
      if (!senders.contains(gone)) {
        boolean _ = maps.allowed().remove(gone.key(portKey(port)));
      }
    }
    allowed.put(port, List.copyOf(senders));
    if (openings[port] > 0) {
      maps.ports().put(portKey(port), openness(port));
    }
  }

  private byte[] openness(int port) {
    byte access =
        allowed.getOrDefault(port, List.of()).isEmpty() ? FilterMaps.OPEN : FilterMaps.RESTRICTED;
    int version = shredVersions.getOrDefault(port, -1);
    return version < 0
        ? new byte[] {access, 0, 0, 0}
        : new byte[] {access, 1, (byte) version, (byte) (version >>> 8)};
  }

  /// Drops datagrams to a port that are shorter than a Solana shred or have another shred version.
  ///
  /// @param shredVersion 0 to 65535; negative turns the check off
  public synchronized void requireShreds(int port, int shredVersion) {
    shredVersions.put(port, shredVersion);
    if (openings[port] > 0) {
      maps.ports().put(portKey(port), openness(port));
    }
  }

  /// The flow control of a queue. It stays safe to use after this filter is closed.
  public RedirectCredit credit(int queue) {
    MemorySegment all =
        MappedMemory.mapShared(
            Arena.ofAuto(), maps.counts().file(), (long) queues * FilterCounts.BYTES, 0);
    return new RedirectCredit(all.asSlice((long) queue * FilterCounts.BYTES, FilterCounts.BYTES));
  }

  /// What the program dropped on one queue since it was loaded.
  public FilterDrops drops(int queue) {
    return counters(queue).map(FilterDrops::of).orElse(FilterDrops.NONE);
  }

  /// What the program did since it was loaded.
  public FilterCounts counts() {
    FilterCounts sum = FilterCounts.NONE;
    for (int queue = 0; queue < queues; queue++) {
      sum = sum.plus(counts(queue));
    }
    return sum;
  }

  /// What it did with packets of one queue.
  public FilterCounts counts(int queue) {
    return counters(queue).map(FilterCounts::of).orElse(FilterCounts.NONE);
  }

  private Optional<byte[]> counters(int queue) {
    byte[] key = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(queue).array();
    return maps.counts().get(key);
  }

  /// Says whether it matters by which queue a datagram came in: not where one engine has all
  /// sockets. Then everything is opened on queue 0 alone, for all. At first it does.
  ///
  /// @throws IllegalStateException when something is open
  public synchronized void countQueues(boolean matter) {
    if (!keys.isEmpty()) {
      throw new IllegalStateException(
          "the XDP filter has " + keys.size() + " open ports; close them first");
    }
    queuesCount = matter;
    showNear();
  }

  /// Takes datagrams to this address and port that come in by `queue` from now on. Whether a port
  /// may be taken at all (22, another's) is for the caller to know. Harmless when it is open.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG when 16384 are open
  public synchronized void open(InetAddress address, int port, int queue) {
    byte[] key = key(address, port, queue);
    if (keys.contains(ByteBuffer.wrap(key))) {
      return;
    }
    maps.open().put(key, YES);
    keys.add(ByteBuffer.wrap(key));
    showNear();
    if (openings[port]++ == 0) {
      maps.ports().put(portKey(port), openness(port));
    }
  }

  /// Leaves them to the kernel from now on; whether they were open.
  public synchronized boolean close(InetAddress address, int port, int queue) {
    byte[] key = key(address, port, queue);
    if (!keys.remove(ByteBuffer.wrap(key))) {
      return false;
    }
    if (--openings[port] == 0) {
      maps.ports().put(portKey(port), NO);
    }
    showNear();
    return maps.open().remove(key);
  }

  /// The first ones are compared one by one, before the hash is asked, which has them all.
  private void showNear() {
    ByteBuffer value = ByteBuffer.allocate(FilterProgram.NEAR_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    value.putLong(keys.size());
    value.putLong(queuesCount ? -1L : PORT_MASK);
    keys.stream().limit(FilterProgram.NEAR).forEach(key -> value.put(key.duplicate()));
    maps.near().put(new byte[4], value.array());
  }

  /// Gives the datagrams of a queue to a socket, which is bound to that queue: one that is not
  /// would swallow them.
  public void setSocket(int queue, XdpSocket socket) {
    maps.sockets().put(queue, socket.file().number());
  }

  /// Leaves the datagrams of a queue to the kernel; before the socket is closed. Harmless when the
  /// queue has no socket.
  public void clearSocket(int queue) {
    maps.sockets().remove(queue);
  }

  /// Attaches the program; see [XdpLink#attach].
  public XdpLink attach(int interfaceIndex, XdpMode mode) {
    return XdpLink.attach(program, interfaceIndex, mode);
  }

  /// The loaded program.
  public BpfProgram program() {
    return program;
  }

  /// A port in network order, as the program loads it, widened to 32 bits.
  private static byte[] portKey(int port) {
    if (port < 0 || port >= FilterMaps.PORTS) {
      throw new IllegalArgumentException("invalid UDP port: " + port);
    }
    return new byte[] {(byte) (port >>> 8), (byte) port, 0, 0};
  }

  private static byte[] key(InetAddress address, int port, int queue) {
    if (address.isAnyLocalAddress()) {
      throw new IllegalArgumentException(address + " is not a valid destination address");
    }
    byte[] bytes = address.getAddress();
    byte[] key = new byte[FilterProgram.KEY_BYTES];
    if (bytes.length == 4) {
      key[10] = (byte) 0xff;
      key[11] = (byte) 0xff;
    }
    System.arraycopy(bytes, 0, key, 16 - bytes.length, bytes.length);
    System.arraycopy(portKey(port), 0, key, 16, 4);
    for (int i = 0; i < 4; i++) {
      key[20 + i] = (byte) (queue >>> (8 * i));
    }
    return key;
  }

  @Override
  public void close() {
    program.close();
    maps.close();
  }
}
