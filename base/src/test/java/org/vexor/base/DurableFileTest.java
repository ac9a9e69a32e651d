package org.vexor.base;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
  @TempDir private Path directory;

  @Test
  void failedWriteKeepsPreviousContentAndLeavesNoTemporaryFile() throws IOException {
    Path file = directory.resolve("state");
    DurableFile.replace(file, "first".getBytes(UTF_8));
    DurableFile.Content failing =
        out -> {
          out.write(new byte[100_000]);
          throw new IOException("No space left on device");
        };

    assertThrows(IOException.class, () -> DurableFile.replace(file, failing));

    assertEquals("first", Files.readString(file));
    assertArrayEquals(new String[] {"state"}, directory.toFile().list());
  }

  @Test
  void aSpecialFileIsNotReplaced() throws IOException {
    Path socket = directory.resolve("socket");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      var error = assertThrows(IOException.class, () -> DurableFile.replace(socket, new byte[1]));
      assertEquals(socket + ": not a regular file", error.getMessage());
    }
  }

  @Test
  void createNeverReplacesAFile() throws IOException {
    Path file = DurableFile.createDirectories(directory.resolve("a/b")).resolve("key");
    DurableFile.create(file, "first".getBytes(UTF_8), DurableFile.OWNER_ONLY);

    assertThrows(FileAlreadyExistsException.class, () -> DurableFile.create(file, new byte[1]));

    assertEquals("first", Files.readString(file));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    assertArrayEquals(new String[] {"key"}, directory.resolve("a/b").toFile().list());
  }

  @Test
  void deletesOnlyAbandonedTemporaryFiles() throws IOException {
    Path abandoned = Files.createFile(directory.resolve(".state.00000000000000aa.new"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(1_000));
    Path inUse = Files.createFile(directory.resolve(".state.00000000000000bb.new"));

    DurableFile.replace(directory.resolve("state"), new byte[1]);

    assertFalse(Files.exists(abandoned));
    assertTrue(Files.exists(inUse));
  }

  @Test
  void writesOnAnInterruptedThread() throws IOException {
    Thread.currentThread().interrupt();
    try {
      DurableFile.replace(directory.resolve("state"), "saved".getBytes(UTF_8));
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertEquals("saved", Files.readString(directory.resolve("state")));
  }
}
