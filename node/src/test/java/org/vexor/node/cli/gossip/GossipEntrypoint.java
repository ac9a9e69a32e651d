package org.vexor.node.cli.gossip;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.node.KnownContact;
import org.vexor.gossip.service.GossipService;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.net.FreePorts;

/// A gossip node with an IP echo server, on loopback.
public final class GossipEntrypoint implements AutoCloseable {
  public static final int SHRED_VERSION = 4_242;

  /// Outbound connections do not use this address, so the TCP port with the number of the ephemeral
  /// UDP port is free.
  private static final Endpoint BIND_ADDRESS = Endpoint.parse("127.0.0.5:0");

  private final GossipService service;
  private final IpEchoServer ipEcho;

  /// Starts a node that advertises `sockets` besides its gossip address.
  public GossipEntrypoint(
      Keypair identity, Map<SocketKey, Endpoint> sockets, GossipListener listener)
      throws IOException {
    var advertised = new HashMap<>(sockets);
    advertised.put(SocketKey.GOSSIP, BIND_ADDRESS);
    service =
        GossipService.start(
            PacketEngines.local(EngineOptions.DEFAULT),
            PortOptions.bind(BIND_ADDRESS.withPort(FreePorts.reserve())),
            identity,
            GossipOptions.of(
                SHRED_VERSION, advertised, System.currentTimeMillis() * 1_000, List.of()),
            listener,
            Optional.empty());
    ipEcho = IpEchoServer.start(service.node().port().localEndpoint(), SHRED_VERSION);
  }

  public Endpoint address() {
    return ipEcho.localEndpoint();
  }

  /// The contact info of a peer, if this node has it.
  public Optional<ContactInfo> contact(Pubkey peer) {
    return contacts().stream().filter(info -> info.owner().equals(peer)).findFirst();
  }

  public List<ContactInfo> contacts() {
    return service.node().contacts().stream().map(KnownContact::info).toList();
  }

  @Override
  public void close() {
    ipEcho.close();
    service.close();
  }
}
