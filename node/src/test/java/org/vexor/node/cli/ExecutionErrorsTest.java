package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.base.host.FileDescriptors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine;

final class ExecutionErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "proxy, " + Errno.EADDRNOTAVAIL + ", 1",
    "proxy, " + Errno.EADDRINUSE + ", 2",
    "spy, " + Errno.EADDRNOTAVAIL + ", 2"
  })
  void onlyAServiceThatLostItsAddressIsRestarted(String name, int errno, int exitCode) {
    CommandLine root = VexorCommand.commandLine();
    root.setErr(new PrintWriter(new StringWriter()));
    var error =
        new ConfigException("cannot bind", new KernelException("bind", errno, "a port", ""));
    CommandLine command = Objects.requireNonNull(root.getSubcommands().get(name));
    assertEquals(
        exitCode, new ExecutionErrors().handleExecutionException(error, command, root.parseArgs()));
  }

  @Test
  void aFailureCausedByTheOpenFileLimitNamesTheFix() {
    var cause = new IOException("selector", new IOException("Too many open files"));
    for (Exception error :
        List.of(
            new IllegalStateException("no loop", cause),
            new ConfigException(
                "no loop", new KernelException("socket", Errno.EMFILE, "a port", "")))) {
      var err = new StringWriter();
      CommandLine root = VexorCommand.commandLine().setErr(new PrintWriter(err));
      assertEquals(
          1, new ExecutionErrors().handleExecutionException(error, root, root.parseArgs()));
      assertEquals(
          "vexor: out of file descriptors (no loop); " + FileDescriptors.REMEDY,
          err.toString().strip());
    }
  }
}
