package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.netty.TestLoops.Inbox;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.testkit.Await;

@ExtendWith(LeakCheck.Extension.class)
final class PacketIoHandlerTest {

  @Test
  void aSleepingLoopIsWokenByEveryTask() throws Exception {
    int tasks = 2_000;
    try (TestLoops loops =
        new TestLoops(1, () -> new BatchEngine(TestLoops.OPTIONS), IdleMode.BLOCK)) {
      loops.bind(new Inbox());
      var done = new AtomicInteger();
      // A loop that misses a wakeup sleeps for a second, so the tasks would outlast the timeout.
      Await.drive(
          () -> done + " tasks ran",
          () -> done.get() == tasks,
          () -> loops.group().submit(done::incrementAndGet).syncUninterruptibly());
    }
  }

  @Test
  void timersRunWhileNothingIsReceived() throws Exception {
    try (TestLoops loops = TestLoops.simulated(1)) {
      loops.bind(new Inbox());
      assertEquals(5, loops.group().schedule(() -> 5, 3, TimeUnit.MILLISECONDS).get());
    }
  }

  @Test
  void busyPollHandlesDatagramsAndTasks() throws Exception {
    var network = new MemoryNetwork(1);
    try (TestLoops loops =
        new TestLoops(1, () -> network.engine(TestLoops.OPTIONS), IdleMode.BUSY_POLL)) {
      var inbox = new Inbox();
      PacketDatagramChannel channel = loops.bind(inbox);
      channel
          .writeAndFlush(TestLoops.packet(4, TestLoops.addressOf(channel)))
          .syncUninterruptibly();
      assertEquals(4, inbox.takeInt());
      assertEquals(1, loops.group().submit(() -> 1).get());
    }
  }

  @Test
  void moderateModeHandlesBurstsTasksAndTimers() throws Exception {
    var network = new MemoryNetwork(1);
    try (TestLoops loops =
        new TestLoops(1, () -> network.engine(TestLoops.OPTIONS), IdleMode.MODERATE)) {
      var inbox = new Inbox();
      PacketDatagramChannel channel = loops.bind(inbox);
      for (int i = 0; i < 40; i++) {
        var _ = channel.write(TestLoops.packet(i, TestLoops.addressOf(channel)));
      }
      var _ = channel.flush();
      for (int i = 0; i < 40; i++) {
        assertEquals(i, inbox.takeInt());
      }
      assertEquals(1, loops.group().submit(() -> 1).get());
      assertEquals(5, loops.group().schedule(() -> 5, 3, TimeUnit.MILLISECONDS).get());
    }
  }

  @Test
  void closesItsEngineAndChannelsWithTheLoop() {
    var engines = new ArrayList<PacketEngine>();
    var network = new MemoryNetwork(1);
    PacketDatagramChannel channel;
    try (TestLoops loops =
        new TestLoops(
            2,
            () -> {
              engines.add(network.engine(TestLoops.OPTIONS));
              return engines.getLast();
            },
            IdleMode.BLOCK)) {
      channel = loops.bind(new Inbox());
    }
    assertTrue(channel.closeFuture().isDone());
    for (PacketEngine engine : engines) {
      assertEquals(List.of(), engine.ports());
      var options = org.vexor.packet.PortOptions.bind(org.vexor.packet.Endpoint.loopback(0));
      assertThrows(PortException.class, () -> engine.open(options, (_, _) -> {}));
    }
  }

  @Test
  void anEngineThatDoesNotOpenFailsTheGroup() {
    var openFailure = new PortException("no such device");
    var thrown =
        assertThrows(
            IllegalStateException.class,
            () ->
                new TestLoops(
                    1,
                    () -> {
                      throw openFailure;
                    },
                    IdleMode.BLOCK));
    assertEquals(openFailure, thrown.getCause());
  }

  @Test
  void rejectsMixingWithOtherTransports() throws Exception {
    try (TestLoops loops = TestLoops.simulated(1)) {
      var nioBind =
          new Bootstrap()
              .group(loops.group())
              .channel(NioDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .bind(0)
              .awaitUninterruptibly();
      assertInstanceOf(IllegalStateException.class, nioBind.cause());
    }
    var nioGroup = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var packetBind =
        new Bootstrap()
            .group(nioGroup)
            .channel(PacketDatagramChannel.class)
            .handler(new ChannelInboundHandlerAdapter())
            .bind(0)
            .awaitUninterruptibly();
    assertInstanceOf(IllegalStateException.class, packetBind.cause());
    nioGroup.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }
}
