package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.tpu.TpuLab;

final class DatagramVotesTest {
  private static final EngineOptions SMALL_ENGINE_OPTIONS = EngineOptions.DEFAULT.withFrames(64, 4);

  @Test
  void sendsEachVoteAsOneDatagram() {
    try (PacketEngine sendingEngine = PacketEngines.local(SMALL_ENGINE_OPTIONS);
        PacketEngine receivingEngine = PacketEngines.local(SMALL_ENGINE_OPTIONS)) {
      List<byte[]> received = new ArrayList<>();
      PacketPort receivingPort =
          receivingEngine.open(
              PortOptions.bind(Endpoint.loopback(0)),
              (_, datagram) ->
                  received.add(
                      datagram
                          .segment()
                          .asSlice(datagram.offset(), datagram.length())
                          .toArray(ValueLayout.JAVA_BYTE)));
      var votes = new DatagramVotes(sendingEngine, Endpoint.loopback(0));
      // The sending engine has only four send buffers, so ten votes need several `doWork` calls.
      for (int i = 0; i < 10; i++) {
        assertTrue(votes.offer(new byte[] {1, (byte) i}, receivingPort.localEndpoint()));
      }
      TpuLab.await(
          "the arrival of all 10 votes",
          () -> {
            int _ = votes.doWork();
            int _ = sendingEngine.doWork();
            int _ = receivingEngine.doWork();
            return received.size() == 10;
          });
      assertArrayEquals(new byte[] {1, 9}, received.getLast());
      assertEquals(0, votes.refused());
    }
  }

  @Test
  void refusesInvalidSizes() {
    try (PacketEngine engine = PacketEngines.local(SMALL_ENGINE_OPTIONS)) {
      var votes = new DatagramVotes(engine, Endpoint.loopback(0));
      assertFalse(votes.offer(new byte[0], Endpoint.loopback(9)));
      assertFalse(votes.offer(new byte[DatagramVotes.MAX_BYTES + 1], Endpoint.loopback(9)));
      assertEquals(2, votes.refused());
    }
  }
}
