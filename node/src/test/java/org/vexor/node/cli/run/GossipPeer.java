package org.vexor.node.cli.run;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.solana.crypto.Keypair;

/// An entrypoint on loopback: a gossip node with an IP echo server.
final class GossipPeer implements AutoCloseable {
  private final GossipService gossip;
  private final IpEchoServer ipEcho;

  /// Starts a peer that advertises `sockets` in addition to its gossip address.
  GossipPeer(Keypair identity, Map<SocketKey, Endpoint> sockets) throws IOException {
    // The TCP port is chosen first, because far more TCP ports than UDP ports are in use.
    ipEcho = IpEchoServer.start(Endpoint.loopback(0), RunningNode.SHRED_VERSION);
    var allSockets = new HashMap<>(sockets);
    allSockets.put(SocketKey.GOSSIP, address());
    gossip =
        GossipService.start(
            new ChannelEngine(EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256)),
            PortOptions.bind(address()),
            identity,
            GossipOptions.of(
                RunningNode.SHRED_VERSION,
                allSockets,
                TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                List.of()),
            GossipListener.NONE,
            Optional.empty());
  }

  Endpoint address() {
    return ipEcho.localEndpoint();
  }

  /// The contact info of the nodes that have joined through this peer.
  List<ContactInfo> contacts() {
    return gossip.node().contacts().stream().map(KnownContact::info).toList();
  }

  @Override
  public void close() {
    gossip.close();
    ipEcho.close();
  }
}
