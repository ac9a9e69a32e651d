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
  private static final int MOST_KB = 1_024;

  /// @param allowedThreads the threads that may run while it is open
  static void assertLeavesNothing(Started opened, String... named)
      throws IOException, InterruptedException {
    String open = opened.line("threads [").replaceAll("^.*\\[|]$", "");
    var threads = new ArrayList<>(List.of(open.split(", ")));
    threads.removeAll(List.of(""));
    threads.removeAll(List.of(named));
    assertEquals(List.of(), threads, "threads that the page does not name");
    assertEquals("threads left []", opened.line(""));
    assertEquals("files left 0", opened.line(""));
    String memory = opened.line("");
    assertTrue(Integer.parseInt(memory.replaceAll("[^0-9-]", "")) < MOST_KB, memory);
    opened.assertEndsQuietly();
  }

  @Test
  void nothingOfAPortStays() throws Exception {
    try (var port = Started.start(OpenAndClose.class, "UdpPort")) {
      assertLeavesNothing(port);
    }
  }

  @Test
  void nothingOfAReceiverOfBlocksStays() throws Exception {
    try (var blocks = Started.start(OpenAndClose.class, "Blocks")) {
      assertLeavesNothing(blocks);
    }
  }

  /// Nothing listens on that port, so the client is closed while it is still connecting.
  @Test
  void nothingOfAClientOfProxiesStays() throws Exception {
    try (var client = Started.start(OpenAndClose.class, "ProxyClient", "https://127.0.0.1:9")) {
      assertLeavesNothing(client, "masque-packets", "masque-tcp");
    }
  }

  @Test
  void nothingOfAGossipNodeStays() throws Exception {
    try (var entrypoint =
            Started.start(
                Main.class, "gossip", "serve", "--bind", "127.0.0.1:24818", "--shred-version", 7);
        var _ = entrypoint.port("127.0.0.1") > 0 ? entrypoint : null;
        var node = Started.start(OpenAndClose.class, "Gossip", "127.0.0.1:24818")) {
      assertLeavesNothing(node, "gossip", "gossip-verify");
    }
  }
}
