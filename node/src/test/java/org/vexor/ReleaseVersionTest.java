package org.vexor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.serve.version.BuildInfo;

/// Checks the code, POM and documentation that repeat a version number because they cannot inherit
/// it from the root POM.
final class ReleaseVersionTest {
  private static final String VERSION = BuildInfo.CURRENT.version();

  @Test
  void gossipAdvertisesThisVersion() {
    ClientVersion advertised = ClientVersion.VEXOR;
    assertEquals(
        VERSION.replace("-SNAPSHOT", ""),
        advertised.major() + "." + advertised.minor() + "." + advertised.patch());
  }

  @Test
  void bomHasTheVersionsOfThisBuild() throws IOException {
    assertEquals(VERSION, firstElement("bom/pom.xml", "version"));
    assertEquals(
        firstElement("pom.xml", "netty.version"), firstElement("bom/pom.xml", "netty.version"));
  }

  @Test
  void manualImportsThisVersion() throws IOException {
    assertTrue(
        Files.readString(Path.of("../docs/libraries.md"))
            .contains("<version>" + VERSION + "</version>"));
  }

  /// Returns the text of the first XML element called `name` in `file`, which is relative to the
  /// repository root.
  private static String firstElement(String file, String name) throws IOException {
    return Pattern.compile("<" + name + ">(.*?)<")
        .matcher(Files.readString(Path.of("..", file)))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
