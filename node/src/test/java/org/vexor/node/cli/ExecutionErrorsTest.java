package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.node.cli.common.UserException;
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
    var error = new UserException("cannot bind", new KernelException("bind", errno, "a port", ""));
    CommandLine command = Objects.requireNonNull(root.getSubcommands().get(name));
    assertEquals(
        exitCode, new ExecutionErrors().handleExecutionException(error, command, root.parseArgs()));
  }
}
