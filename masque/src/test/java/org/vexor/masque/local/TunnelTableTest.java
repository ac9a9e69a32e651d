package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.client.TunnelCounters;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UdpTarget;

/// Tests the queue of a full [TunnelTable] on a simulated clock. No tunnel receives a response, so
/// each can be evicted one second after it opened.
final class TunnelTableTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ListenerCounters counters = new ListenerCounters();
  private final List<ByteBuf> payloads = new ArrayList<>();

  /// The sent datagrams, each as its flow followed by its length.
  private final List<String> sent = new ArrayList<>();

  @AfterEach
  void everyPayloadIsReleased() {
    assertEquals(0, payloads.stream().filter(payload -> payload.refCnt() > 0).count());
    channel.finishAndReleaseAll();
  }

  @Test
  void aLaterDatagramDoesNotOvertakeTheQueuedOnesOfItsFlow() {
    TunnelTable<String> table = fullTable(1);
    advance(900);
    send(table, "a", 1);
    send(table, "b", 1);
    send(table, "a", 2);
    advance(150);
    send(table, "a", 3);
    assertEquals(List.of("a1", "a2", "a3"), sent);
    table.close();
    assertEquals(1, counters.droppedAtTunnelLimit(), "b was still waiting");
  }

  @Test
  void theQueueIsBoundedInBytes() {
    TunnelTable<String> table = fullTable(1_024);
    int bytes = 60_000;
    int capacity = TunnelTable.MAX_QUEUED_BYTES / bytes;
    advance(900);
    for (int i = 0; i < capacity + 3; i++) {
      send(table, "flow" + i, bytes);
    }
    assertEquals(3, counters.droppedAtTunnelLimit());
    advance(150);
    assertEquals(capacity, sent.size());
    table.close();
  }

  @Test
  void aTimeoutFreesTheCapacityOfTheQueue() {
    TunnelTable<String> table = fullTable(1);
    int bytes = TunnelTable.MAX_QUEUED_BYTES / 4;
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 4; i++) {
        send(table, "a", bytes);
      }
      assertEquals(4L * round, counters.droppedAtTunnelLimit());
      advance(300);
      assertEquals(4L * round + 4, counters.droppedAtTunnelLimit());
    }
    assertEquals(List.of(), sent);
    table.close();
  }

  private TunnelTable<String> fullTable(int tunnels) {
    channel.freezeTime();
    var table =
        new TunnelTable<String>(
            channel.eventLoop(), ListenerLimits.DEFAULT.withTunnels(tunnels), counters);
    for (int i = 0; i < tunnels; i++) {
      send(table, "first" + i, 1);
    }
    sent.clear();
    return table;
  }

  private void send(TunnelTable<String> table, String flow, int bytes) {
    payloads.add(Unpooled.buffer(bytes).writeZero(bytes));
    table.send(flow, () -> new RecordingTunnel(flow), payloads.getLast());
  }

  private void advance(long ms) {
    channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private final class RecordingTunnel implements UdpTunnel {
    private final String flow;

    RecordingTunnel(String flow) {
      this.flow = flow;
    }

    @Override
    public UdpTarget target() {
      return UdpTarget.of("127.0.0.1:9");
    }

    @Override
    public boolean send(ByteBuf payload) {
      sent.add(flow + payload.readableBytes());
      payload.release();
      return true;
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public int maxPayloadBytes() {
      return Integer.MAX_VALUE;
    }

    @Override
    public TunnelState state() {
      return new TunnelState.Open(HttpVersion.HTTP_3, true, List.of());
    }

    @Override
    public TunnelCounters counters() {
      return new TunnelCounters(0, 0, 0, 0, 0, 0, 0, Map.of(), 1);
    }

    @Override
    public void close() {}
  }
}
