package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// Tests reading NATS credentials files, and reading and writing the checkpoint file.
final class NatsFilesTest {
  @TempDir private Path directory;

  @Test
  void credentialsSignWithTheirSeed() throws Exception {
    // The NKey seed in this file, "SU" followed by 56 "A", decodes to an all-zero Ed25519 seed.
    Path file =
        Files.writeString(
            directory.resolve("user.creds"),
            "-----BEGIN NATS USER JWT-----\na.b-c.d\n-----BEGIN USER NKEY SEED-----\nSU"
                + "A".repeat(56)
                + "\n");
    var credentials = new NatsCredentials(file);
    assertEquals("a.b-c.d", new String(credentials.getJWT()));
    assertArrayEquals(
        new Ed25519Signer(Keypair.fromSeed(new byte[32])).sign(new byte[3]).bytes(),
        credentials.sign(new byte[3]));
  }

  /// The line is the file that release 0.2.0 wrote.
  @Test
  void readsVersion1OfTheCheckpointFile() throws IOException {
    Files.writeString(directory.resolve("nats.checkpoint"), "1 vexor 1234\n");
    assertEquals(OptionalLong.of(1_234), new CheckpointFile(directory, "vexor").load());
    assertEquals(OptionalLong.empty(), new CheckpointFile(directory, "other").load());
    new CheckpointFile(directory, "other").save(-1);
    assertEquals(OptionalLong.of(-1), new CheckpointFile(directory, "other").load());
  }
}
