package org.vexor.bench.gossip;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.MessageReader;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.gossip.table.Route;

/// Measures the heap of a CRDS table filled from datagrams, as the difference in used heap after
/// garbage collection. Prints one JSON line.
public final class TableSize {
  private static final int COLLECTIONS = 5;
  private static final long SETTLE_NS = 50_000_000;

  private TableSize() {}

  /// Runs the measurement.
  ///
  /// @param args the number of contacts; 10,000 by default
  public static void main(String[] args) {
    int nodes = args.length > 0 ? Integer.parseInt(args[0]) : 10_000;
    List<byte[]> datagrams = new GeneratedContacts(nodes).datagrams();
    long before = usedBytes();
    CrdsTable table = GeneratedContacts.emptyTable(nodes);
    var reader = new MessageReader();
    for (byte[] datagram : datagrams) {
      if (reader.read(datagram, 0, datagram.length) instanceof MessageReader.Reading.Read read
          && read.message() instanceof GossipMessage.Push push) {
        push.values()
            .forEach(
                value ->
                    table.insert(
                        value, Route.PUSH, GeneratedContacts.NOW_MS, GeneratedContacts.NOW_MS));
      }
    }
    long bytes = usedBytes() - before;
    System.out.printf(Locale.ROOT, "{\"contacts\":%d,\"bytes\":%d}%n", table.contactCount(), bytes);
  }

  private static long usedBytes() {
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
      LockSupport.parkNanos(SETTLE_NS);
    }
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return heap.getUsed();
  }
}
