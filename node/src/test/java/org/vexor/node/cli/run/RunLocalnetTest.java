package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.PublicCluster;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.testkit.rpc.StubRpc;

/// Tests `vexor run --cluster localnet`.
final class RunLocalnetTest {
  @Test
  void doesNotFailOverToAPublicCluster() throws Exception {
    try (var localnet = new StubRpc(Pubkey.ZERO.toString());
        var mainnet = new StubRpc(PublicCluster.MAINNET_BETA.genesis().toString());
        var entrypoint = IpEchoServer.start(Endpoint.loopback(0), RunningNode.SHRED_VERSION);
        var node =
            RunningNode.start(
                "--cluster=localnet",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--rpc=" + localnet.url(),
                "--rpc=" + mainnet.url())) {
      RpcClient client = node.context().rpcClient().orElseThrow();
      localnet.silent(true);
      RpcException error = assertThrows(RpcException.class, () -> client.call("sendTransaction"));
      assertTrue(error.toString().contains("serves another cluster"), error::toString);
      assertEquals(0, mainnet.calls("sendTransaction"));
    }
  }
}
