package org.vexor.node.status;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.PortException;
import org.vexor.testkit.Fixtures;

final class FailedStartsTest {
  @TempDir private Path directory;

  private FailedStarts start() {
    var guard = new FailedStarts(new StatusDirectory(directory));
    guard.check("eth0");
    guard.onReset("eth0");
    return guard;
  }

  @Test
  void theFourthFailedStartInARowLeavesTheLinkAlone() throws IOException {
    for (int i = 0; i < 3; i++) {
      start();
    }
    assertThrows(PortException.class, this::start);
    Path file = directory.resolve("eth0.resets");
    assertTrue(assertThrows(PortException.class, this::start).remedy().contains(file.toString()));

    Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofMinutes(11))));
    assertDoesNotThrow(this::start);
  }

  @Test
  void aFaultyLinkIsRememberedAfterAnyExitAndItsResetsStillCount() {
    start().setFaulty("eth0", true);
    assertTrue(start().isFaulty("eth0"));
    FailedStarts guard = start();
    assertThrows(PortException.class, this::start);

    guard.clear();
    assertTrue(guard.isFaulty("eth0"));
    guard.setFaulty("eth0", false);
    assertFalse(start().isFaulty("eth0"));
  }

  @Test
  void orderlyRestartsDoNotCount() {
    for (int i = 0; i < 5; i++) {
      assertDoesNotThrow(this::start).clear();
    }
  }

  /// Release 0.6.0 wrote the samples for a faulty link that it had reset twice.
  @Test
  void readsTheFilesOfTheirFirstRelease() throws IOException {
    for (String name : List.of("eth0.resets", "eth0.down")) {
      Fixtures.copyResource(getClass(), "links-88194d89/" + name, directory.resolve(name));
    }
    assertTrue(start().isFaulty("eth0"));
    assertThrows(PortException.class, this::start);
  }
}
