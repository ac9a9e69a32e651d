package org.vexor.linux.xdp.program;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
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

/// The XDP program of one interface. It redirects UDP datagrams for open endpoints to the AF_XDP
/// socket of their receive queue, and passes everything else to the kernel.
///
/// An endpoint is an address, port and queue, so other sockets on the same port number are
/// unaffected. Only unfragmented datagrams that fit in a frame are redirected, with at most one
/// 802.1Q tag and no IPv6 extension headers. Initially no endpoint is open; endpoints and sockets
/// can change while the program is attached.
///
/// Thread-safe. Close its [XdpLink] before closing the filter.
public final class XdpFilter implements AutoCloseable {
  /// Masks out the queue, which is in the upper half.
  private static final long PORT_MASK = 0xffff_ffffL;

  private static final byte[] PRESENT = {FilterMaps.OPEN};
  private static final byte[] CLOSED_PORT = new byte[4];

  private final FilterMaps maps;
  private final BpfProgram program;
  private final int queues;

  /// The number of open endpoints per port.
  private final int[] endpointCounts = new int[FilterMaps.PORTS];

  /// The keys of the open endpoints, in insertion order.
  private final Set<ByteBuffer> keys = new LinkedHashSet<>();

  private final Map<Integer, List<SourceRange>> allowed = new HashMap<>();
  private final Map<Integer, Integer> shredVersions = new HashMap<>();
  private final Set<Integer> timestampedPorts = new HashSet<>();
  private boolean matchQueues = true;

  private XdpFilter(FilterMaps maps, BpfProgram program, int queues) {
    this.maps = maps;
    this.program = program;
    this.queues = queues;
  }

  /// Creates the maps and loads the program.
  ///
  /// @param queues the interface's number of receive queues
  /// @param maxFrameBytes longer frames are passed to the kernel, since they do not fit in a UMEM
  ///   frame
  /// @param fragments whether to accept multi-buffer frames (jumbo MTU on some drivers)
  /// @throws org.vexor.linux.KernelException EPERM without CAP_BPF and CAP_NET_ADMIN
  public static XdpFilter load(int queues, int maxFrameBytes, boolean fragments) {
    return load(queues, maxFrameBytes, fragments, false);
  }

  /// Like [#load(int, int, boolean)].
  ///
  /// @param generic whether it will be attached in generic mode, where a sender on the same host
  ///   can deliver unsegmented GSO batches; these are passed to the kernel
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

  /// Sets a port's source allowlist; an empty list allows all senders. Call it before opening the
  /// port.
  ///
  /// @throws org.vexor.linux.KernelException ENOSPC above 16384 ranges
  public synchronized void allow(int port, List<SourceRange> senders) {
    List<SourceRange> before = allowed.getOrDefault(port, List.of());
    if (before.equals(senders)) {
      return;
    }
    senders.forEach(range -> maps.allowed().put(range.key(portKey(port)), PRESENT));
    for (SourceRange previous : before) {
      if (!senders.contains(previous)) {
        boolean _ = maps.allowed().remove(previous.key(portKey(port)));
      }
    }
    allowed.put(port, List.copyOf(senders));
    updatePort(port);
  }

  /// Sets whether the first 8 bytes of each frame that is redirected for a port are replaced with
  /// its arrival time: nanoseconds of CLOCK_MONOTONIC, in native byte order.
  public synchronized void setTimestamps(int port, boolean enabled) {
    boolean _ = enabled ? timestampedPorts.add(port) : timestampedPorts.remove(port);
    updatePort(port);
  }

  private void updatePort(int port) {
    if (endpointCounts[port] > 0) {
      maps.ports().put(portKey(port), portConfig(port));
    }
  }

  private byte[] portConfig(int port) {
    byte access =
        allowed.getOrDefault(port, List.of()).isEmpty() ? FilterMaps.OPEN : FilterMaps.RESTRICTED;
    if (timestampedPorts.contains(port)) {
      access |= FilterMaps.TIMESTAMPED;
    }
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
    updatePort(port);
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

  /// Returns the counters of all queues since the program was loaded.
  public FilterCounts counts() {
    FilterCounts sum = FilterCounts.NONE;
    for (int queue = 0; queue < queues; queue++) {
      sum = sum.plus(counts(queue));
    }
    return sum;
  }

  /// Returns the counters of one queue.
  public FilterCounts counts(int queue) {
    return counters(queue).map(FilterCounts::of).orElse(FilterCounts.NONE);
  }

  private Optional<byte[]> counters(int queue) {
    byte[] key = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(queue).array();
    return maps.counts().get(key);
  }

  /// Sets whether endpoints are matched by receive queue, which is the default. If one engine owns
  /// all sockets, turn this off and open each endpoint only on queue 0.
  ///
  /// @throws IllegalStateException if an endpoint is open
  public synchronized void countQueues(boolean enabled) {
    if (!keys.isEmpty()) {
      throw new IllegalStateException(
          "the XDP filter has " + keys.size() + " open ports; close them first");
    }
    matchQueues = enabled;
    syncInlineKeys();
  }

  /// Starts redirecting datagrams for this address and port on `queue`. Idempotent. The caller must
  /// make sure that the port does not belong to another service, such as SSH.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG if 16384 endpoints are open
  public synchronized void open(InetAddress address, int port, int queue) {
    byte[] key = key(address, port, queue);
    if (keys.contains(ByteBuffer.wrap(key))) {
      return;
    }
    maps.open().put(key, PRESENT);
    keys.add(ByteBuffer.wrap(key));
    syncInlineKeys();
    if (endpointCounts[port]++ == 0) {
      maps.ports().put(portKey(port), portConfig(port));
    }
  }

  /// Stops redirecting an endpoint, and returns whether it was open.
  public synchronized boolean close(InetAddress address, int port, int queue) {
    byte[] key = key(address, port, queue);
    if (!keys.remove(ByteBuffer.wrap(key))) {
      return false;
    }
    if (--endpointCounts[port] == 0) {
      maps.ports().put(portKey(port), CLOSED_PORT);
    }
    syncInlineKeys();
    return maps.open().remove(key);
  }

  /// Updates the keys that the program compares inline before it consults the hash map of all keys.
  private void syncInlineKeys() {
    ByteBuffer value =
        ByteBuffer.allocate(FilterProgram.INLINE_VALUE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    value.putLong(keys.size());
    value.putLong(matchQueues ? -1L : PORT_MASK);
    keys.stream().limit(FilterProgram.INLINE_KEY_COUNT).forEach(key -> value.put(key.duplicate()));
    maps.inlineKeys().put(new byte[4], value.array());
  }

  /// Sets the socket of a queue. It must be bound to that queue, or the datagrams are silently
  /// dropped.
  public void setSocket(int queue, XdpSocket socket) {
    maps.sockets().put(queue, socket.file().number());
  }

  /// Removes the socket of a queue, so that its datagrams go to the kernel. Call it before closing
  /// the socket. Idempotent.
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

  /// Returns a port in network order, zero-extended to 32 bits, as the program loads it.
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
