package org.vexor.gossip.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Keypair;

final class ContactFileWarningsTest {
  private static final String FIX =
      "; to save contacts, choose another file or move this one, and restart";

  @TempDir private Path directory;

  @Test
  void namesTheFileThatCannotBeRead() {
    assertWarns(
        directory,
        "cannot read the saved gossip contacts: " + directory + ": Is a directory" + FIX);
  }

  @Test
  void namesTheFileThatCannotBeSaved() {
    Path file = directory.resolve("missing/contact-info.bin");
    assertWarns(file, "cannot save the gossip contacts: " + file + ": no such file");
  }

  @Test
  void refusesAnOversizedFile() throws IOException {
    Path file = directory.resolve("snapshot");
    try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(3L << 30);
    }
    assertWarns(
        file,
        "cannot read the saved gossip contacts: "
            + file
            + ": too large: exceeds the maximum of 64 MiB; check the path"
            + FIX);
  }

  private static void assertWarns(Path file, String expected) {
    List<String> messages = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(GossipService.class.getName());
    logger.setFilter(
        entry -> {
          messages.add(new SimpleFormatter().formatMessage(entry));
          return false;
        });
    Endpoint bind = Endpoint.loopback(8001);
    try (var service =
        GossipService.open(
            new MemoryNetwork(1, () -> 0).engine(EngineOptions.DEFAULT.withFrames(512, 256)),
            PortOptions.bind(bind),
            Keypair.generate(),
            GossipOptions.of(4242, Map.of(SocketKey.GOSSIP, bind), 1, List.of()),
            GossipListener.NONE,
            Optional.of(file),
            () -> 0,
            () -> 1_800_000_000_000L,
            new SplittableRandom(1))) {
      service.doWork();
    } finally {
      logger.setFilter(null);
    }
    assertTrue(messages.contains(expected), messages::toString);
  }
}
