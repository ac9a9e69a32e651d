package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.PublicCluster;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.testkit.rpc.StubRpc;
import picocli.CommandLine;

/// Tests the backup RPC URLs of the sending commands under `--cluster localnet`.
final class LocalnetFailoverTest {
  @Test
  void toleratesAStoppedBackupAndFailsOverOnlyWithinTheLocalnet() throws Exception {
    try (var primary = new StubRpc(Pubkey.ZERO.toString());
        var stopped = new Socket();
        var mainnet = new StubRpc(PublicCluster.MAINNET_BETA.genesis().toString());
        var backup = new StubRpc(Pubkey.ZERO.toString())) {
      stopped.bind(Endpoint.loopback(0).toSocketAddress());
      backup.slot(42);
      RpcOptions options =
          CommandLine.populateCommand(
              new RpcOptions(),
              "--cluster=localnet",
              "--rpc=" + primary.url(),
              "--rpc=http://127.0.0.1:" + stopped.getLocalPort(),
              "--rpc=" + mainnet.url(),
              "--rpc=" + backup.url());
      try (RpcClient client = options.createClient()) {
        primary.silent(true);
        assertEquals(42, client.call("getSlot").asLong());
        backup.silent(true);
        assertThrows(RpcException.class, () -> client.call("sendTransaction"));
      }
      assertEquals(0, mainnet.calls("getSlot") + mainnet.calls("sendTransaction"));
    }
  }
}
