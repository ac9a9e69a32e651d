package org.vexor.masque.ip.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.DefaultEventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

final class PacketQueueTest {
  private final LongAdder delivered = new LongAdder();
  private final LongAdder drops = new LongAdder();
  private final PacketQueue.Consumer consumer =
      new PacketQueue.Consumer() {
        @Override
        public void packet(ByteBuf packet) {
          delivered.increment();
        }

        @Override
        public void packetsRead() {}
      };

  @Test
  void countsPacketsDiscardedAtClose() throws Exception {
    var loop = new DefaultEventLoop();
    var resume = new CompletableFuture<Boolean>();
    try {
      // Block the event loop, so that the packets are still queued at close.
      loop.execute(resume::join);
      var queue = new PacketQueue(loop, consumer, drops);
      queue.add(Unpooled.wrappedBuffer(new byte[1]));
      queue.add(Unpooled.wrappedBuffer(new byte[1]));
      queue.close();
      queue.add(Unpooled.wrappedBuffer(new byte[1]));
      resume.complete(true);
      assertEquals(3, loop.submit(drops::sum).get(20, TimeUnit.SECONDS));
      assertEquals(0, delivered.sum());
    } finally {
      resume.complete(true);
      var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }

  @Test
  void releasesAndCountsPacketsAfterLoopShutdown() throws Exception {
    var loop = new DefaultEventLoop();
    assertTrue(loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await(20, TimeUnit.SECONDS));
    var allocator = new UnpooledByteBufAllocator(false);
    ByteBuf packet = allocator.heapBuffer().writeByte(1);
    var queue = new PacketQueue(loop, consumer, drops);
    queue.add(packet);
    queue.add(packet);
    queue.close();
    assertTrue(packet.release());

    // Listeners run in order, so this one runs after the queue's.
    var discarded = new CompletableFuture<Boolean>();
    var _ = loop.terminationFuture().addListener(_ -> discarded.complete(true));
    assertTrue(discarded.get(20, TimeUnit.SECONDS));
    assertEquals(2, drops.sum());
    assertEquals(0, allocator.metric().usedDirectMemory());
  }
}
