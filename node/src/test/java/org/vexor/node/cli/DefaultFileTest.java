package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.settings.ServiceLayout;

final class DefaultFileTest {
  @Test
  void aFileThatCannotBeCheckedIsNotMissing(@TempDir Path root) throws IOException {
    Path file = root.resolve("vexor.toml");
    Files.createSymbolicLink(file, file); // Fails with ELOOP, for root too.
    var err = new StringWriter();
    int exitCode =
        ((ConfiguredCommandLine) VexorCommand.commandLine(Map.of(), "config", "check"))
            .withService(new ServiceLayout(file, root, root, root))
            .setErr(new PrintWriter(err, true))
            .execute("config", "check");
    assertEquals(2, exitCode);
    assertTrue(err.toString().contains("Too many levels"), err::toString);
    assertTrue(DefaultFile.concerns(file, "doctor"));
  }
}
