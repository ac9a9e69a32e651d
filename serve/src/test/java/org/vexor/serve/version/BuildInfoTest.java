package org.vexor.serve.version;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BuildInfoTest {
  @ParameterizedTest
  @CsvSource({
    "760deec1, false, 760deec1",
    "760deec1, true, 760deec1-dirty",
    "${git.commit.id.abbrev}, ${git.dirty}, unknown"
  })
  void describesTheCommit(String commit, String dirty, String expected) {
    var properties = new Properties();
    properties.setProperty("commit", commit);
    properties.setProperty("dirty", dirty);
    assertEquals(expected, BuildInfo.of(properties).commit());
  }
}
