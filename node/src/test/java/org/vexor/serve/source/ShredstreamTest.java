package org.vexor.serve.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.EffectOf;

/// Tests `vexor run --source shredstream://…`, which subscribes to shreds from Jito's ShredStream
/// service. The server is a [FakeBlockEngine]. It accepts one key, records each heartbeat as
/// `ADDR:PORT [REGION, ...]`, and rejects other keys with the message "who are you".
final class ShredstreamTest {
  @Test
  @EffectOf({"run --shredstream-key", "run --shredstream-bind"})
  void authenticatesAndSendsHeartbeats(@TempDir Path directory) throws Exception {
    Path keyFile = directory.resolve("key.json");
    Keypair key = KeypairFile.generate(keyFile, /* overwrite= */ false);
    try (var engine = new FakeBlockEngine(key.publicKey());
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--shred-version=1",
                "--tvu-bind=127.0.0.1:0",
                "--backend=udp",
                "--source=shredstream://127.0.0.1:" + engine.address().getPort() + "/ny,tokyo",
                "--shredstream-key=" + keyFile,
                "--shredstream-bind=127.0.0.1:0");
        var sender = new DatagramSocket()) {
      node.await(() -> engine.heartbeats.size() > 2);
      assertEquals(List.of(), engine.withheldResponses);
      String heartbeat = engine.heartbeats.getFirst();
      assertTrue(heartbeat.matches("127\\.0\\.0\\.1:\\d+ \\[ny, tokyo]"), heartbeat);
      int port = Integer.parseInt(heartbeat.replaceAll(".*:(\\d+) .*", "$1"));
      assertNotEquals(20000, port, "the default of --shredstream-bind");
      // Send a datagram that is not a valid shred to the UDP port that the heartbeat advertises.
      sender.send(new DatagramPacket(new byte[9], 9, InetAddress.getLoopbackAddress(), port));
      assertEquals(0, node.terminate());
      assertTrue(
          node.err().stream().anyMatch(line -> line.startsWith("source shredstream://")),
          node.err().toString());
    }
  }

  @Test
  void anUnknownKeyIsRejectedWithTheReason() throws Exception {
    try (var engine = new FakeBlockEngine(Keypair.generate().publicKey());
        var session =
            new ShredstreamSession(
                engine.address(), new org.vexor.solana.crypto.Ed25519Signer(Keypair.generate()))) {
      IOException error =
          assertThrows(
              IOException.class,
              () ->
                  session.heartbeat(org.vexor.packet.Endpoint.parse("127.0.0.1:9"), List.of("ny")));
      assertTrue(String.valueOf(error.getMessage()).contains("who are you"));
    }
  }
}
