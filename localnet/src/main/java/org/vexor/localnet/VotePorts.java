package org.vexor.localnet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;

/// The UDP ports on which the nodes send and receive Tower votes. Not thread-safe.
final class VotePorts implements AutoCloseable {
  private static final EngineOptions ENGINE = new EngineOptions(1232, 128, 128);

  private final PacketEngine engine;
  private final List<PacketPort> ports = new ArrayList<>();

  /// Opens a loopback port for each node.
  ///
  /// @param leaderPools receives the vote transactions
  VotePorts(int nodes, EngineFactory engines, LeaderPools leaderPools) {
    engine = engines.open(ENGINE);
    for (int node = 0; node < nodes; node++) {
      int number = node;
      ports.add(
          engine.open(
              PortOptions.bind(Endpoint.loopback(0)),
              (port, datagram) ->
                  leaderPools.offer(
                      number,
                      datagram
                          .segment()
                          .asSlice(datagram.offset(), datagram.length())
                          .toArray(ValueLayout.JAVA_BYTE))));
    }
  }

  /// Returns a node's vote address.
  Endpoint address(int node) {
    return ports.get(node).localEndpoint();
  }

  /// Sends a vote from a node's port.
  boolean send(int node, byte[] vote, Endpoint to) {
    return ports.get(node).send(MemorySegment.ofArray(vote), 0, vote.length, to);
  }

  int doWork() {
    return engine.doWork();
  }

  @Override
  public void close() {
    engine.close();
  }
}
