package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;

/// Tests when a packet, its `ByteBuf` and its frame (the engine's receive buffer) are recycled.
@ExtendWith(LeakCheck.Extension.class)
final class FramePacketTest {
  private static final InetSocketAddress FIRST_ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private static final InetSocketAddress SECOND_ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);

  private final PacketEngine engine =
      new MemoryNetwork(1).engine(EngineOptions.DEFAULT.withFrames(4, 4));
  private final FramePool pool =
      new FramePool(engine, new SingleThreadExecutor(Thread.currentThread()));
  private final List<FramePacket> borrowed = new ArrayList<>();
  private final PacketPort port =
      engine.open(
          PortOptions.bind(Endpoint.loopback(0)),
          (_, datagram) -> {
            long frame = datagram.retain();
            assertTrue(frame >= 0, "the frame of the one before is back");
            borrowed.add(
                pool.borrow(
                    datagram,
                    frame,
                    FIRST_ADDRESS,
                    borrowed.isEmpty() ? FIRST_ADDRESS : SECOND_ADDRESS));
          });

  private record SingleThreadExecutor(Thread thread) implements ThreadAwareExecutor {
    @Override
    public boolean isExecutorThread(Thread other) {
      return other == thread;
    }

    @Override
    public void execute(Runnable task) {
      ImmediateEventExecutor.INSTANCE.execute(task);
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  /// Sends `value` from the port to itself and returns the received packet.
  private FramePacket receive(int value) {
    MemorySegment bytes = Arena.ofAuto().allocate(4);
    bytes.set(java.lang.foreign.ValueLayout.JAVA_INT, 0, value);
    assertTrue(port.send(bytes, 0, 4, port.localEndpoint()));
    int before = borrowed.size();
    while (borrowed.size() == before) {
      int _ = engine.doWork();
    }
    return borrowed.getLast();
  }

  @Test
  void isRecycledAfterRelease() {
    for (int i = 0; i < 20; i++) {
      FramePacket packet = receive(i);
      assertEquals(i, packet.content().getIntLE(0));
      assertEquals(1, packet.refCnt());
      assertSame(borrowed.getFirst(), packet);
      assertTrue(packet.release());
      assertEquals(0, packet.refCnt());
    }
  }

  @Test
  void isRecycledAfterReleaseOnAnotherThread() throws InterruptedException {
    for (int i = 0; i < 20; i++) {
      FramePacket packet = receive(i);
      assertSame(borrowed.getFirst(), packet);
      Thread other = new Thread(() -> assertTrue(packet.release()));
      other.start();
      other.join();
    }
  }

  @Test
  void isNotRecycledWhileContentIsRetained() {
    FramePacket packet = receive(1);
    ByteBuf slice = packet.content().retainedSlice(0, 2);
    assertFalse(packet.release(), "a slice holds the frame");
    FramePacket next = receive(2);
    assertNotSame(packet, next);
    assertEquals(1, slice.getShortLE(0), "the frame was not used meanwhile");
    assertTrue(slice.release());
    assertTrue(next.release());
    assertSame(next, receive(3));
    assertSame(packet, receive(4));
    assertTrue(next.release() && packet.release());
  }

  @Test
  void keepsSenderIfOnlyContentIsReleased() {
    FramePacket packet = receive(1);
    ByteBuf buffer = packet.content();
    assertTrue(packet.content().release());
    assertEquals(0, packet.refCnt());
    FramePacket next = receive(2);
    assertNotSame(packet, next, "somebody may still ask it");
    assertSame(buffer, next.content(), "but nobody its buffer");
    assertEquals(0, packet.refCnt());
    assertEquals(FIRST_ADDRESS, packet.sender());
    assertEquals(SECOND_ADDRESS, next.sender());
    assertTrue(next.release());
  }

  @Test
  void sharesReferenceCountWithContent() {
    FramePacket packet = receive(1);
    assertSame(packet, packet.retain());
    assertFalse(packet.release());
    // Act like a handler that passes the content to another thread: retain the content, and release
    // the packet.
    ByteBuf content = packet.content().retain();
    assertFalse(packet.release());
    assertEquals(FIRST_ADDRESS, packet.sender());
    assertTrue(packet.release());
    assertEquals(0, content.refCnt());
    assertSame(packet, receive(2));
    assertTrue(packet.release());
  }
}
