package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.netty.TestLoops.Inbox;
import org.vexor.packet.DropReason;
import org.vexor.packet.memory.MemoryNetwork;

/// Tests that a port whose send queue is full makes the channel unwritable without losing
/// datagrams.
@ExtendWith(LeakCheck.Extension.class)
final class BackPressureTest {
  private static final int PORT_CAPACITY = TestLoops.OPTIONS.sendFrames();

  private final AtomicBoolean stalled = new AtomicBoolean();
  private final MemoryNetwork network = new MemoryNetwork(1);
  private final TestLoops senderLoops =
      new TestLoops(
          1, () -> new StallingEngine(network.engine(TestLoops.OPTIONS), stalled), IdleMode.BLOCK);
  private final TestLoops receiverLoops =
      new TestLoops(1, () -> network.engine(TestLoops.OPTIONS), IdleMode.BLOCK);
  private final Inbox inbox = new Inbox();
  private final LinkedBlockingQueue<Boolean> writability = new LinkedBlockingQueue<>();
  private final PacketDatagramChannel receiver = receiverLoops.bind(inbox);
  private final PacketDatagramChannel sender =
      TestLoops.bind(
          senderLoops
              .bootstrap(
                  new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelWritabilityChanged(ChannelHandlerContext context) {
                      writability.add(context.channel().isWritable());
                    }
                  })
              .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(2000, 4000)));

  @AfterEach
  void close() {
    stalled.set(false);
    senderLoops.close();
    receiverLoops.close();
    inbox.packets.forEach(DatagramPacket::release);
  }

  private List<ChannelFuture> writeWhileStalled(int datagrams) {
    stalled.set(true);
    var writes = new ArrayList<ChannelFuture>();
    for (int i = 0; i < datagrams; i++) {
      writes.add(sender.writeAndFlush(TestLoops.packet(i, TestLoops.addressOf(receiver))));
    }
    writes.get(PORT_CAPACITY - 1).awaitUninterruptibly();
    return writes;
  }

  @Test
  void resumesInOrderWhenPortDrains() throws InterruptedException {
    List<ChannelFuture> writes = writeWhileStalled(200);
    assertFalse(writability.take());
    assertFalse(sender.isWritable());
    assertTrue(writes.get(PORT_CAPACITY - 1).isSuccess(), "the port took it");
    assertFalse(writes.get(PORT_CAPACITY).isDone(), "the port had no room for it");
    stalled.set(false);
    // Wake the loop, as a socket engine would when its socket becomes writable.
    senderLoops.group().next().execute(() -> {});
    for (int i = 0; i < 200; i++) {
      assertEquals(i, inbox.takeInt());
    }
    assertTrue(writability.take());
    for (ChannelFuture write : writes) {
      assertTrue(write.awaitUninterruptibly().isSuccess());
    }
  }

  @Test
  void resumesAfterReregistration() {
    List<ChannelFuture> writes = writeWhileStalled(40);
    sender.deregister().syncUninterruptibly();
    stalled.set(false);
    receiverLoops.group().register(sender).syncUninterruptibly();
    // The datagrams that the old port had accepted were sent when it closed, so none is missing.
    for (int i = 0; i < 40; i++) {
      assertEquals(i, inbox.takeInt());
    }
    assertTrue(writes.get(39).awaitUninterruptibly().isSuccess());
  }

  @Test
  void closeFailsPendingWritesAndCountsCommittedOnes() {
    List<ChannelFuture> writes = writeWhileStalled(40);
    var port = sender.port().orElseThrow();
    stalled.set(true);
    sender.close().syncUninterruptibly();
    assertInstanceOf(ClosedChannelException.class, writes.get(39).awaitUninterruptibly().cause());
    // Every datagram that the port accepted is counted, either as sent by the final flush on close,
    // which the stall does not block, or as dropped.
    assertEquals(
        PORT_CAPACITY, port.counters().sent() + port.counters().dropped(DropReason.PORT_CLOSED));
  }
}
