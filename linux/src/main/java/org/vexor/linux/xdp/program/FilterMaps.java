package org.vexor.linux.xdp.program;

import java.util.ArrayList;
import java.util.List;
import org.vexor.linux.bpf.BpfMap;

/// The BPF maps of an [XdpFilter]. Ports in keys are in network order.
///
/// @param ports array indexed by port. A value is a u8 that is 0, [#OPEN] or [#RESTRICTED], with
///   the bit [#TIMESTAMPED], a u8 flag for the shred check, and the u16 shred version
/// @param inlineKeys array of one value: the u64 number of open endpoints, a u64 mask for port and
///   queue, and the first few endpoint keys
/// @param open hash set of all open endpoints, keyed by 16-byte address, port and receive queue
/// @param sockets XSKMAP indexed by receive queue
/// @param allowed LPM trie keyed by port and source address, for restricted ports
/// @param counts array of [FilterCounts] indexed by receive queue
record FilterMaps(
    BpfMap ports, BpfMap inlineKeys, BpfMap open, BpfMap sockets, BpfMap allowed, BpfMap counts)
    implements AutoCloseable {
  static final byte OPEN = 1;
  static final byte RESTRICTED = 2;
  static final byte TIMESTAMPED = 4;
  static final int PORTS = 65536;

  /// Enough for a hundred ports on ten addresses and sixteen queues.
  private static final int MAX_OPEN = 16384;

  private static final int MAX_ALLOWED = 16384;

  /// Prefix length, port and address.
  static final int ALLOWED_KEY_BYTES = 24;

  /// @throws org.vexor.linux.KernelException EPERM without CAP_BPF; no map is leaked
  static FilterMaps create(int queues) {
    List<BpfMap> maps = new ArrayList<>();
    try {
      maps.add(BpfMap.create(BpfMap.Type.ARRAY, 4, 4, PORTS, "vexor_ports"));
      maps.add(
          BpfMap.create(BpfMap.Type.ARRAY, 4, FilterProgram.INLINE_VALUE_BYTES, 1, "vexor_near"));
      maps.add(BpfMap.create(BpfMap.Type.HASH, FilterProgram.KEY_BYTES, 1, MAX_OPEN, "vexor_open"));
      maps.add(BpfMap.create(BpfMap.Type.XSKMAP, 4, 4, queues, "vexor_sockets"));
      maps.add(
          BpfMap.create(BpfMap.Type.LPM_TRIE, ALLOWED_KEY_BYTES, 1, MAX_ALLOWED, "vexor_allowed"));
      maps.add(BpfMap.createMappable(FilterCounts.BYTES, queues, "vexor_counts"));
      return new FilterMaps(
          maps.get(0), maps.get(1), maps.get(2), maps.get(3), maps.get(4), maps.get(5));
    } catch (RuntimeException e) {
      maps.forEach(BpfMap::close);
      throw e;
    }
  }

  @Override
  public void close() {
    List.of(ports, inlineKeys, open, sockets, allowed, counts).forEach(BpfMap::close);
  }
}
