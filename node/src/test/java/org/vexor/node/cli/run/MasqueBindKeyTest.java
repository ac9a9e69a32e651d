package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.testkit.EffectOf;

/// The key `bind` of `[masque]`, which applies only to `vexor run`.
final class MasqueBindKeyTest {
  @Test
  @EffectOf("[masque] bind")
  void aNodeReceivesOnAPublicPortOfTheProxy(@TempDir Path directory) throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "bound_udp = ['127.0.0.3']")) {
      Path file =
          Files.writeString(
              directory.resolve("vexor.toml"),
              "[masque]\nenabled = true\nproxy_host = 'https://%s'\nca = '%s'\nbind = true\n"
                  .formatted(proxy.address(), proxy.ca()));
      try (var node = RunningNode.start("--config=" + file)) {
        assertEquals("127.0.0.3", node.tvu().address().getHostAddress());
      }
    }
  }
}
