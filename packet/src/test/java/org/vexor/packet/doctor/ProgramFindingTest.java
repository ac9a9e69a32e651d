package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests [ProgramFinding], which checks the file capabilities of Agave's executable.
final class ProgramFindingTest {
  @TempDir private Path directory;

  private Path createExecutable(String name) throws IOException {
    return Files.setPosixFilePermissions(
        Files.createFile(directory.resolve(name)), PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void searchesPathOnlyIfNoProgramIsSpecified() throws IOException {
    Path installed = createExecutable("agave-validator");
    var check = new ProgramFinding(directory.toString());
    assertTrue(check.of(Optional.empty()).fact().startsWith(installed + " lacks "));

    Path missing = directory.resolve("missing");
    assertEquals(State.UNKNOWN, check.of(Optional.of(missing)).state());
    assertEquals(missing + " does not exist", check.of(Optional.of(missing)).fact());
    assertEquals(directory + " is not a regular file", check.of(Optional.of(directory)).fact());
  }

  @Test
  void setcapCommandQuotesRealPath() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), createExecutable("it's $x"));
    Remedy remedy = new ProgramFinding("").of(Optional.of(link)).remedies().getFirst();
    String quotedPath = "'" + directory.toRealPath() + "/it'\\''s $x'";
    assertEquals(
        "setcap cap_net_raw,cap_net_admin,cap_bpf,cap_perfmon=p " + quotedPath, remedy.text());
    assertEquals(Optional.of("setcap -r " + quotedPath), remedy.undo());
  }
}
