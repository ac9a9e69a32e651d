package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.PemIdentity;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.EffectOf;

/// Tests the effect of the MASQUE options, which all commands resolve with the same code.
@EnabledOnOs(OS.LINUX) // for loopback addresses other than 127.0.0.1
final class RunMasqueOptionsTest {
  @TempDir private Path directory;

  private static String[] options(RunningProxy proxy, String... more) {
    return RunningCommand.flatten(
        "--enable-masque",
        "--masque-proxy-host=127.0.0.1",
        "--masque-proxy-port=" + Endpoint.parse(proxy.address()).port(),
        List.of(more));
  }

  @Test
  @EffectOf({
    "run --enable-masque",
    "* --masque-proxy-host",
    "* --masque-proxy-port",
    "* --masque-ca",
    "* --masque-auth",
    "* --masque-echo",
    "* --masque-policy"
  })
  void reachesTheEchoServerWithCredentialsAndRequiresThem() throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, RunningProxy.authentication(directory));
        var echo = new DatagramSocket(Endpoint.loopback(0).toSocketAddress())) {
      String ca = "--masque-ca=" + proxy.ca();
      String echoOption = "--masque-echo=127.0.0.1:" + echo.getLocalPort();
      try (var _ =
          RunningNode.start(options(proxy, ca, "--masque-auth=alice:secret", echoOption))) {
        var probe = new DatagramPacket(new byte[64], 64);
        echo.setSoTimeout(30_000);
        echo.receive(probe);
        assertEquals(Long.BYTES, probe.getLength());
      }

      // With the default policy, the node would continue without the proxy.
      String log = RunningNode.refusal(options(proxy, ca, echoOption, "--masque-policy=require"));
      assertTrue(log.contains("credentials are not accepted"), log);
    }
  }

  @Test
  @EffectOf({"* --masque-bind", "* --masque-proxy-key"})
  void receivesOnAPortOfAProxyWithThePinnedKey() throws Exception {
    PemIdentity server = PemIdentity.create(directory);
    String settings =
        RunningProxy.LOOPBACK
            + "cert = '%s'\nkey = '%s'\nbound_udp = ['127.0.0.1']"
                .formatted(server.certificate(), server.key());
    try (var proxy = RunningProxy.start(directory, RunningProxy.Source.FILE, settings);
        var node =
            RunningNode.start(
                options(
                    proxy,
                    "--masque-proxy-key=" + server.hexKey(),
                    "--masque-bind",
                    "--tvu-bind=127.0.53.5:0"))) {
      assertEquals("127.0.0.1", node.tvu().address().getHostAddress());
      node.receive(TowerBlocks.valid(100).subList(0, 1));
    }
  }
}
