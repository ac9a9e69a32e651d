package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.netty.TestLoops.Inbox;
import org.vexor.packet.Backend;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;

@ExtendWith(LeakCheck.Extension.class)
final class PacketDatagramChannelTest {
  private final TestLoops loops = TestLoops.simulated(2);
  private final Inbox inbox = new Inbox();

  @AfterEach
  void close() {
    loops.close();
    inbox.packets.forEach(DatagramPacket::release);
  }

  private PacketDatagramChannel sender() {
    return loops.bind(new ChannelInboundHandlerAdapter());
  }

  @Test
  void reportsItsBackend() {
    PacketDatagramChannel channel = loops.bind(inbox);
    assertEquals(Backend.MEMORY, channel.report().orElseThrow().backend());
    var report = channel.attr(PacketDatagramChannel.BACKEND_REPORT).get().get();
    assertEquals(Backend.MEMORY, report.backend());
    channel.close().syncUninterruptibly();
    TestLoops.await(() -> channel.report().isEmpty());
  }

  @Test
  void deliversFrameWithoutCopying() {
    PacketDatagramChannel receiver = loops.bind(inbox);
    PacketDatagramChannel sender = sender();
    sender.writeAndFlush(TestLoops.packet(7, TestLoops.addressOf(receiver))).syncUninterruptibly();
    DatagramPacket packet = inbox.take();
    assertInstanceOf(FramePacket.class, packet);
    assertEquals(TestLoops.addressOf(sender), packet.sender());
    assertEquals(TestLoops.addressOf(receiver), packet.recipient());
    assertEquals(7, packet.content().readInt());
    assertTrue(packet.release());
  }

  @Test
  void connectedChannelReceivesOnlyFromPeer() {
    PacketDatagramChannel peer = sender();
    PacketDatagramChannel other = sender();
    PacketDatagramChannel receiver = loops.bind(inbox);
    receiver.connect(TestLoops.addressOf(peer)).syncUninterruptibly();
    // Like an AF_XDP port, the simulated port now leaves the filtering to the channel.
    receiver
        .eventLoop()
        .submit(() -> receiver.port().orElseThrow().disconnect())
        .syncUninterruptibly();
    other.writeAndFlush(TestLoops.packet(1, TestLoops.addressOf(receiver))).syncUninterruptibly();
    TestLoops.await(() -> receiver.droppedFromOtherPeers() == 1);
    peer.writeAndFlush(TestLoops.packet(2, TestLoops.addressOf(receiver))).syncUninterruptibly();
    assertEquals(2, inbox.takeInt());
    receiver.disconnect().syncUninterruptibly();
    other.writeAndFlush(TestLoops.packet(3, TestLoops.addressOf(receiver))).syncUninterruptibly();
    assertEquals(3, inbox.takeInt());
  }

  @Test
  void withoutAutoReadEachReadGivesOneDatagramAndNoneIsLost() {
    PacketDatagramChannel receiver =
        TestLoops.bind(loops.bootstrap(inbox).option(ChannelOption.AUTO_READ, false));
    PacketDatagramChannel sender = sender();
    for (int i = 0; i < 10; i++) {
      sender
          .writeAndFlush(TestLoops.packet(i, TestLoops.addressOf(receiver)))
          .syncUninterruptibly();
    }
    TestLoops.await(() -> receiver.port().orElseThrow().counters().received() == 10);
    assertEquals(0, inbox.readCompleteCount);
    for (int i = 0; i < 3; i++) {
      receiver.read();
      assertEquals(i, inbox.takeInt());
      int expectedReads = i + 1;
      TestLoops.await(() -> inbox.readCompleteCount == expectedReads);
    }
    assertTrue(inbox.packets.isEmpty());
    receiver.config().setAutoRead(true);
    for (int i = 3; i < 10; i++) {
      assertEquals(i, inbox.takeInt());
    }
  }

  @Test
  void unreadDatagramsAreBoundedAndCounted() {
    int capacity = 1500;
    int bufferBytes = capacity * (Integer.BYTES + DatagramReader.QUEUED_OVERHEAD_BYTES);
    PacketDatagramChannel receiver =
        TestLoops.bind(
            loops
                .bootstrap(inbox)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_RCVBUF, bufferBytes));
    PacketDatagramChannel sender = sender();
    int sent = capacity + 5;
    for (int i = 0; i < sent; i++) {
      Object _ = sender.write(TestLoops.packet(i, TestLoops.addressOf(receiver)));
    }
    sender.flush();
    TestLoops.await(() -> receiver.droppedUnread() == 5);
    assertEquals(
        5, receiver.port().orElseThrow().counters().dropped(DropReason.RECEIVE_BUFFER_FULL));
    receiver.config().setAutoRead(true);
    for (int i = 0; i < capacity; i++) {
      assertEquals(i, inbox.takeInt());
    }
  }

  @Test
  void honoursMaxMessagesPerRead() {
    var reads = new ArrayList<Integer>();
    var handler =
        new ChannelInboundHandlerAdapter() {
          private int readCount;

          @Override
          public void channelRead(io.netty.channel.ChannelHandlerContext context, Object message) {
            readCount++;
            boolean _ = ((DatagramPacket) message).release();
          }

          @Override
          public void channelReadComplete(io.netty.channel.ChannelHandlerContext context) {
            synchronized (reads) {
              reads.add(readCount);
            }
            readCount = 0;
          }
        };
    PacketDatagramChannel receiver =
        TestLoops.bind(
            loops
                .bootstrap(handler)
                .option(
                    ChannelOption.RECVBUF_ALLOCATOR,
                    new io.netty.channel.FixedRecvByteBufAllocator(2048).maxMessagesPerRead(3)));
    PacketDatagramChannel sender = sender();
    for (int i = 0; i < 10; i++) {
      Object _ = sender.write(TestLoops.packet(i, TestLoops.addressOf(receiver)));
    }
    sender.flush();
    TestLoops.await(
        () -> {
          synchronized (reads) {
            return reads.stream().mapToInt(n -> n).sum() == 10;
          }
        });
    assertTrue(reads.stream().allMatch(n -> n >= 1 && n <= 3), reads.toString());
  }

  @Test
  void addressCanBeReboundAfterClose() {
    PacketDatagramChannel first = loops.bind(inbox);
    InetSocketAddress address = TestLoops.addressOf(first);
    first.close().syncUninterruptibly();
    assertFalse(first.isOpen());
    var write = first.writeAndFlush(TestLoops.packet(1, address)).awaitUninterruptibly();
    assertInstanceOf(ClosedChannelException.class, write.cause());
    Channel second = loops.bootstrap(inbox).bind(address).syncUninterruptibly().channel();
    sender().writeAndFlush(TestLoops.packet(2, address)).syncUninterruptibly();
    assertEquals(2, inbox.takeInt());
    second.close().syncUninterruptibly();
  }

  @Test
  void movesToAnotherLoopWithItsAddress() {
    PacketDatagramChannel receiver = loops.bind(inbox);
    InetSocketAddress address = TestLoops.addressOf(receiver);
    var oldLoop = receiver.eventLoop();
    receiver.deregister().syncUninterruptibly();
    assertTrue(receiver.isOpen());
    var newLoop = loops.group().next();
    if (newLoop.equals(oldLoop)) {
      newLoop = loops.group().next();
    }
    newLoop.register(receiver).syncUninterruptibly();
    assertEquals(newLoop, receiver.eventLoop());
    assertEquals(address, TestLoops.addressOf(receiver));
    sender().writeAndFlush(TestLoops.packet(5, address)).syncUninterruptibly();
    assertEquals(5, inbox.takeInt());
  }

  @Test
  void failsInvalidWritesWithCause() {
    PacketDatagramChannel channel = sender();
    InetSocketAddress to = TestLoops.addressOf(channel);
    var tooLarge =
        channel.writeAndFlush(new DatagramPacket(Unpooled.buffer().writeZero(65_528), to));
    var sizeError = assertInstanceOf(IOException.class, tooLarge.awaitUninterruptibly().cause());
    assertTrue(
        String.valueOf(sizeError.getMessage()).contains("65528")
            && String.valueOf(sizeError.getMessage()).contains("65527"));
    var wrongFamily =
        channel.writeAndFlush(TestLoops.packet(1, Endpoint.parse("[::1]:9").toSocketAddress()));
    assertInstanceOf(SocketException.class, wrongFamily.awaitUninterruptibly().cause());
    var noPort = channel.writeAndFlush(TestLoops.packet(1, Endpoint.loopback(0).toSocketAddress()));
    assertInstanceOf(SocketException.class, noPort.awaitUninterruptibly().cause());
    var unsupportedType = channel.writeAndFlush("text");
    assertInstanceOf(
        UnsupportedOperationException.class, unsupportedType.awaitUninterruptibly().cause());
    assertTrue(channel.isOpen());
    assertTrue(channel.writeAndFlush(TestLoops.packet(1, to)).awaitUninterruptibly().isSuccess());
  }

  @Test
  void rejectsSecondBindAndAddressInUse() {
    PacketDatagramChannel channel = sender();
    InetSocketAddress boundAddress = TestLoops.addressOf(channel);
    assertThrows(
        AlreadyBoundException.class, () -> channel.bind(boundAddress).syncUninterruptibly());
    var second = loops.bootstrap(inbox).bind(boundAddress).awaitUninterruptibly();
    var bindError = assertInstanceOf(BindException.class, second.cause());
    assertTrue(String.valueOf(bindError.getMessage()).contains("in use"), bindError::toString);
  }

  @Test
  void splitsSegmentedPacket() {
    PacketDatagramChannel receiver = loops.bind(inbox);
    // 100 full segments and a short one, more than the 16 that the port can queue.
    var content = Unpooled.buffer(1000);
    for (int i = 0; i < 100; i++) {
      content.writeInt(i);
    }
    content.writeShort(77);
    sender()
        .writeAndFlush(new SegmentedDatagramPacket(content, 4, TestLoops.addressOf(receiver)))
        .syncUninterruptibly();
    for (int i = 0; i < 100; i++) {
      assertEquals(i, inbox.takeInt());
    }
    DatagramPacket last = inbox.take();
    assertEquals(2, last.content().readableBytes());
    assertEquals(77, last.content().readShort());
    assertTrue(last.release());
  }

  @Test
  void sendsEmptyDatagramsAndSkipsCancelledOnes() {
    PacketDatagramChannel receiver = loops.bind(inbox);
    PacketDatagramChannel sender = sender();
    sender.connect(TestLoops.addressOf(receiver)).syncUninterruptibly();
    sender
        .writeAndFlush(new DatagramPacket(Unpooled.EMPTY_BUFFER, TestLoops.addressOf(receiver)))
        .syncUninterruptibly();
    DatagramPacket empty = inbox.take();
    assertEquals(0, empty.content().readableBytes());
    assertTrue(empty.release());
    var cancelled = sender.write(TestLoops.bytes(1));
    assertTrue(cancelled.cancel(false));
    sender.writeAndFlush(TestLoops.bytes(2)).syncUninterruptibly();
    assertEquals(2, inbox.takeInt());
  }

  @Test
  void copiesWhenEngineIsShortOfFrames() {
    PacketDatagramChannel receiver = loops.bind(inbox);
    PacketDatagramChannel sender = sender();
    int datagramCount = TestLoops.OPTIONS.receiveFrames() + 20;
    for (int i = 0; i < datagramCount; i++) {
      sender
          .writeAndFlush(TestLoops.packet(i, TestLoops.addressOf(receiver)))
          .syncUninterruptibly();
    }
    TestLoops.await(() -> inbox.packets.size() == datagramCount);
    List<DatagramPacket> packets = List.copyOf(inbox.packets);
    assertTrue(packets.stream().anyMatch(packet -> !(packet instanceof FramePacket)));
    for (int i = 0; i < datagramCount; i++) {
      assertEquals(i, inbox.takeInt());
    }
    sender.writeAndFlush(TestLoops.packet(9, TestLoops.addressOf(receiver))).syncUninterruptibly();
    DatagramPacket next = inbox.take();
    assertInstanceOf(FramePacket.class, next, "the frames came back from this thread");
    assertTrue(next.release());
  }

  @Test
  void closesFromItsOwnHandler() {
    var closingHandler =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(io.netty.channel.ChannelHandlerContext context, Object message) {
            boolean _ = ((DatagramPacket) message).release();
            Object _ = context.close();
          }
        };
    PacketDatagramChannel receiver = loops.bind(closingHandler);
    PacketDatagramChannel sender = sender();
    for (int i = 0; i < 8; i++) {
      Object _ = sender.write(TestLoops.packet(i, TestLoops.addressOf(receiver)));
    }
    sender.flush();
    assertTrue(receiver.closeFuture().awaitUninterruptibly(10_000));
    assertFalse(receiver.isActive());
  }
}
