package org.vexor.masque.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.capsule.CapsuleWriter;

final class UdpFlowTest {
  @ParameterizedTest
  @CsvSource({"0, a DATAGRAM capsule of 70000 bytes", "17, a type 0x11 capsule of 70000 bytes"})
  void namesTypeOfOversizedCapsule(long capsuleType, String expectedText) {
    var ends = new ArrayList<FlowEnd>();
    var handler =
        new UdpFlowHandler() {
          @Override
          public boolean wantsCapsule(long type) {
            return true;
          }

          @Override
          public void payload(ByteBuf payload) {}

          @Override
          public void ended(FlowEnd end) {
            ends.add(end);
          }
        };
    ByteBuf header = Unpooled.buffer();
    CapsuleWriter.writeHeader(header, capsuleType, 70_000);
    new UdpFlow(new DiscardingStream(), handler, new FlowCounters()).data(header);
    assertEquals(List.of(new FlowEnd(FlowEnd.Kind.MALFORMED, 0, expectedText)), ends);
  }

  private static final class DiscardingStream implements RequestStream {
    @Override
    public HttpVersion version() {
      return HttpVersion.HTTP_2;
    }

    @Override
    public EventLoop eventLoop() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ByteBufAllocator allocator() {
      return ByteBufAllocator.DEFAULT;
    }

    @Override
    public void write(ByteBuf bytes) {
      bytes.release();
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void setReading(boolean reading) {}

    @Override
    public void finish() {}

    @Override
    public void abort(StreamError error) {}

    @Override
    public boolean isOpen() {
      return true;
    }
  }
}
