package org.vexor.linux.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.vexor.testkit.net.RequiresRoot;

@RequiresRoot
final class EffectiveCapabilitiesTest {
  private static boolean has(Capability capability) throws IOException {
    return ProcessStatus.parse(Files.readAllLines(Path.of("/proc/thread-self/status")))
        .has(capability);
  }

  @Test
  void newThreadsHaveLoweredCapabilitiesOnlyInsideARaisedScope() throws Exception {
    try (var _ = EffectiveCapabilities.lower(Set.of(Capability.CAP_NET_RAW, Capability.CAP_BPF))) {
      var child =
          new FutureTask<>(
              () -> {
                assertFalse(has(Capability.CAP_NET_RAW) || has(Capability.CAP_BPF));
                try (var _ = EffectiveCapabilities.raise()) {
                  EffectiveCapabilities.raise().close(); // a nested scope changes nothing
                  assertTrue(has(Capability.CAP_NET_RAW) && has(Capability.CAP_BPF));
                }
                return has(Capability.CAP_BPF);
              });
      Thread.ofPlatform().start(child);
      assertFalse(child.get());
      assertTrue(has(Capability.CAP_NET_ADMIN));
    }
    assertTrue(has(Capability.CAP_NET_RAW) && has(Capability.CAP_BPF));
  }
}
