package org.vexor.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.process.SystemTrust;
import org.vexor.runtime.status.NodeLog;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.rpc.proxy.RpcProxyService;

final class ProcessLogTest {
  /// Text from a malicious peer, which tries to forge a log line and to clear the terminal.
  private static final String REMOTE_TEXT = "a\r\nwarning: forged\033[2J";

  private static final String ESCAPED_TEXT = "a\\r\\nwarning: forged\\u001b[2J";

  @TempDir private Path directory;

  private List<String> captureLog(LogFormat format, String levels, Consumer<ProcessLog> action)
      throws IOException {
    Path file = directory.resolve("log");
    try (var output = LineOutput.file("test", file, LineOutput.JSON_MARKER)) {
      action.accept(
          new ProcessLog(output, /* logsToFile= */ false, format, LogLevels.parse(levels)));
      assertEquals(0, output.awaitWritten(Duration.ofSeconds(30)));
    }
    return Files.readAllLines(file);
  }

  @Test
  void everyLoggingApiEscapesRemoteText() throws IOException {
    var logRecord = new LogRecord(Level.INFO, REMOTE_TEXT);
    logRecord.setLoggerName("org.vexor.quic");
    assertEquals(
        List.of(ESCAPED_TEXT, ESCAPED_TEXT, "quic: " + ESCAPED_TEXT),
        captureLog(
            LogFormat.PLAIN,
            "info",
            log -> {
              log.messages().println(REMOTE_TEXT);
              ProcessLog.of(log.messages()).named("leaders").info(REMOTE_TEXT);
              log.publish(logRecord);
            }));
  }

  @Test
  void filtersByComponentAndWritesTheComponentInJson() throws IOException {
    List<String> lines =
        captureLog(
            LogFormat.JSON,
            "warn,gossip=debug",
            log -> {
              NodeLog nodeLog = ProcessLog.of(log.messages());
              nodeLog.named("tvu").info("hidden");
              nodeLog.named("gossip").info("shown");
            });
    assertEquals(1, lines.size());
    assertTrue(lines.getFirst().endsWith("\"component\":\"gossip\",\"message\":\"shown\"}"));
  }

  @Test
  void aPackageNameSetsTheLevelOfItsClasses() {
    LogLevels levels =
        LogLevels.parse("error,node.cli=debug,node.process=info,serve.rpc.proxy=warn");
    assertEquals(Level.FINE, levels.threshold(component(RunCommand.class)));
    assertEquals(Level.INFO, levels.threshold(component(SystemTrust.class)));
    assertEquals(Level.WARNING, levels.threshold(component(RpcProxyService.class)));
    for (String name : List.of("serve.dashboard", "serve.dashboard.PageFeed")) {
      assertEquals(
          Level.FINE, LogLevels.parse(name + "=debug").threshold(component(PageFeed.class)));
    }
  }

  private static String component(Class<?> type) {
    return type.getName().substring("org.vexor.".length());
  }

  @Test
  void commandOutputKeepsLineFeedsAndTabsButEscapesOtherControlCharacters() {
    var out = new StringWriter();
    EscapingWriter.to(new PrintWriter(out)).println("a\tb\n\033[2J");
    assertEquals("a\tb\n\\u001b[2J\n", out.toString());
  }
}
