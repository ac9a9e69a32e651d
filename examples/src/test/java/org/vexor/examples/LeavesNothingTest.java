package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.vexor.node.Main;

/// Checks that each entry point logs nothing, runs only the threads listed in docs/libraries.md,
/// and leaks no threads, descriptors or memory when it is closed.
@Timeout(180)
final class LeavesNothingTest {
  /// One eighth of an engine's frame memory.
  private static final int MAX_LEAKED_KB = 1_024;

  /// @param allowedThreads the threads that may run while it is open
  static void assertNoLeaks(ChildProcess process, String... allowedThreads)
      throws IOException, InterruptedException {
    String open = process.line("threads [").replaceAll("^.*\\[|]$", "");
    var threads = new ArrayList<>(List.of(open.split(", ")));
    threads.removeAll(List.of(""));
    threads.removeAll(List.of(allowedThreads));
    assertEquals(List.of(), threads, "threads that the page does not name");
    assertEquals("threads left []", process.line(""));

    String memory = process.line("");
    assertTrue(Integer.parseInt(memory.replaceAll("[^0-9-]", "")) < MAX_LEAKED_KB, memory);
    process.assertEndsQuietly();
  }

  @Test
  void udpPortDoesNotLeak() throws Exception {
    try (var port = ChildProcess.start(OpenAndClose.class, "UdpPort")) {
      assertNoLeaks(port);
    }
  }

  @Test
  void blockReceiverDoesNotLeak() throws Exception {
    try (var blocks = ChildProcess.start(OpenAndClose.class, "Blocks")) {
      assertNoLeaks(blocks);
    }
  }

  /// Nothing listens on that port, so the client is closed while it is still connecting.
  @Test
  void proxyClientDoesNotLeak() throws Exception {
    try (var client =
        ChildProcess.start(OpenAndClose.class, "ProxyClient", "https://127.0.0.1:9")) {
      assertNoLeaks(client, "masque-packets");
    }
  }

  @Test
  void gossipDoesNotLeak() throws Exception {
    try (var entrypoint =
            ChildProcess.start(
                Main.class,
                "gossip",
                "serve",
                "--listen",
                "127.0.0.1:24818",
                "--shred-version",
                7);
        var _ = entrypoint.port("127.0.0.1") > 0 ? entrypoint : null;
        var node = ChildProcess.start(OpenAndClose.class, "Gossip", "127.0.0.1:24818")) {
      assertNoLeaks(node, "gossip", "gossip-verify");
    }
  }
}
