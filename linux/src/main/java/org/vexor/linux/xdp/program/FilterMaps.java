package org.vexor.linux.xdp.program;

import java.util.ArrayList;
import java.util.List;
import org.vexor.linux.bpf.BpfMap;

/// What the program of [XdpFilter] looks things up in.
///
/// @param ports ARRAY of 65536 values by port as loaded (network order): 0 for closed, else [#OPEN]
///   or [#RESTRICTED] (u8); whether only shreds pass (u8); their shred version (u16)
/// @param near ARRAY of one value: how many are open (u64), a mask for port and queue (u64), and
///   the keys of the first of them
/// @param open HASH of one-byte values by address of 16 bytes, port as loaded, receive queue
/// @param sockets XSKMAP by receive queue
/// @param allowed LPM_TRIE by port as loaded and source address, for restricted ports
/// @param counts ARRAY of [FilterCounts] by receive queue
record FilterMaps(
    BpfMap ports, BpfMap near, BpfMap open, BpfMap sockets, BpfMap allowed, BpfMap counts)
    implements AutoCloseable {
  static final byte OPEN = 1;
  static final byte RESTRICTED = 2;
  static final int PORTS = 65536;

  /// A hundred ports on ten addresses on sixteen queues.
  private static final int MAX_OPEN = 16384;

  private static final int MAX_ALLOWED = 16384;

  /// Length of the prefix, port, address.
  static final int ALLOWED_KEY_BYTES = 24;

  /// @throws org.vexor.linux.KernelException EPERM without CAP_BPF; nothing is left then
  static FilterMaps create(int queues) {
    List<BpfMap> maps = new ArrayList<>();
    try {
      maps.add(BpfMap.create(BpfMap.Type.ARRAY, 4, 4, PORTS, "vexor_ports"));
      maps.add(BpfMap.create(BpfMap.Type.ARRAY, 4, FilterProgram.NEAR_BYTES, 1, "vexor_near"));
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
    List.of(ports, near, open, sockets, allowed, counts).forEach(BpfMap::close);
  }
}
