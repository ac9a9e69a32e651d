package org.vexor.node.run;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.node.status.ComponentSource;
import org.vexor.node.status.ComponentStatus;
import org.vexor.node.status.ComponentStatus.State;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.repair.RepairPeer;

/// Asks the nodes that gossip knows for what turbine did not bring, by a thread of its own.
public final class Repair implements ComponentSource, AutoCloseable {

  private final RepairClient client;
  private final AgentLoop runner;

  /// Opens a port and starts.
  ///
  /// @param engine closed with this
  /// @param contacts that gossip knows now
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public Repair(
      PacketEngine engine,
      Endpoint bind,
      Keypair identity,
      RepairDesk desk,
      Supplier<List<KnownContact>> contacts) {
    client =
        new RepairClient(
            new RepairClient.Wiring(
                engine,
                PortOptions.bind(bind),
                new Ed25519Signer(identity),
                new Ed25519Verifier(),
                desk,
                () -> peers(contacts.get()),
                System::nanoTime,
                System::currentTimeMillis,
                new Random()));
    runner = new AgentLoop(client, () -> engine.await(client.idleNs()));
  }

  private static List<RepairPeer> peers(List<KnownContact> contacts) {
    List<RepairPeer> peers = new ArrayList<>();
    for (KnownContact contact : contacts) {
      contact
          .info()
          .socket(SocketKey.SERVE_REPAIR)
          .map(at -> new RepairPeer(contact.info().owner(), at, contact.stakeLamports()))
          .ifPresent(peers::add);
    }
    return peers;
  }

  @Override
  public List<ComponentStatus> status() {
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("asked", client.asked());
    figures.put("answered", client.answered());
    figures.put("peers", client.peers());
    return List.of(
        new ComponentStatus(
            "repair",
            State.READY,
            "%,d nodes to ask".formatted(client.peers()),
            "%,d shreds asked for, %,d came".formatted(client.asked(), client.answered()),
            "",
            figures));
  }

  @Override
  public void close() {
    runner.close();
  }
}
