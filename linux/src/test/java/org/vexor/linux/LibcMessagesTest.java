package org.vexor.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class LibcMessagesTest {
  /// The JVM's messages are German if the C library's translations are installed.
  @Test
  void recognizesAnErrorInAnotherLanguage() throws Exception {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            BrokenPipe.class.getName());
    builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
    Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try {
      assertTrue(process.waitFor(1, TimeUnit.MINUTES));
      assertEquals(0, process.exitValue());
    } finally {
      process.destroyForcibly();
    }
  }

  static final class BrokenPipe {
    void main() throws IOException {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      IOException failure =
          assertThrows(IOException.class, () -> pipe.sink().write(ByteBuffer.allocate(1)));

      assertTrue(LibcMessages.isCausedBy(failure, "Broken pipe"));
      assertFalse(LibcMessages.isCausedByFileLimit(failure));
    }
  }
}
