package org.vexor.node.log;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.vexor.runtime.status.NodeLog;

/// The asynchronous `java.util.logging` handler of a long-running command. Thread-safe.
public final class ProcessLog extends Handler {
  private static final String ROOT = "org.vexor";

  private final LineOutput output;
  private final LogFormat format;
  private final Level threshold;
  private final boolean isFile;

  /// The JDK forgets the level of a logger that is not referenced.
  private final List<Logger> configured = new ArrayList<>();

  private ProcessLog(Optional<Path> file, LogFormat format, Level threshold) throws IOException {
    LongFunction<String> marker =
        count -> format.line(Level.WARNING, "", "dropped " + count + " log lines");
    output =
        file.isPresent() ? LineOutput.file("log", file.get(), marker) : LineOutput.stderr(marker);
    isFile = file.isPresent();
    this.format = format;
    this.threshold = threshold;
    setFormatter(new SimpleFormatter());
  }

  /// Replaces the console handler, and returns the writer for the command's own messages. Lines
  /// that start with `vexor: ` are errors, and with `warning: ` warnings.
  ///
  /// @param file empty for standard error
  public static PrintWriter install(Optional<Path> file, LogFormat format, LogLevels levels)
      throws IOException {
    var log = new ProcessLog(file, format, levels.base());
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      if (handler instanceof java.util.logging.ConsoleHandler) {
        root.removeHandler(handler);
      }
    }
    root.addHandler(log);
    if (!levels.base().equals(Level.INFO)) {
      log.configure(ROOT, levels.base());
    }
    if (levels.base().intValue() > Level.INFO.intValue()) {
      root.setLevel(levels.base());
    }
    levels.components().forEach((name, level) -> log.configure(ROOT + "." + name, level));
    Runtime.getRuntime().addShutdownHook(new Thread(LineOutput::flushAll, "flush-outputs"));
    var messages = new Messages(log);
    LineOutput.errorLog = messages;
    return messages;
  }

  /// The log behind a command's message writer.
  public static NodeLog of(PrintWriter messages) {
    return messages instanceof NodeLog log ? log : NodeLog.to(messages);
  }

  private void configure(String name, Level level) {
    configured.add(Logger.getLogger(name));
    configured.getLast().setLevel(level);
  }

  /// Bypasses the loggers, which the JDK resets on SIGINT before a command prints its summary.
  private static final class Messages extends PrintWriter implements NodeLog {
    private final ProcessLog log;

    Messages(ProcessLog log) {
      super(new LineSplitter(log::classify, () -> {}));
      this.log = log;
    }

    @Override
    public void log(System.Logger.Level level, String message) {
      Level mapped = Level.parse(Integer.toString(level.getSeverity()));
      message.lines().forEach(line -> log.message(mapped, line));
    }
  }

  private void classify(String line) {
    if (line.startsWith("vexor: ")) {
      message(Level.SEVERE, line.substring("vexor: ".length()));
      if (isFile) {
        System.err.println(line); // the reason for an exit also belongs in the terminal or journal
      }
    } else if (line.startsWith("warning: ")) {
      message(Level.WARNING, line.substring("warning: ".length()));
    } else {
      message(Level.INFO, line);
    }
  }

  private void message(Level level, String line) {
    if (level.intValue() >= threshold.intValue()
        && (format == LogFormat.PLAIN || !line.isBlank())) {
      output.offer(format.line(level, "", line));
    }
  }

  @Override
  public void publish(LogRecord entry) {
    var text = new StringWriter().append(getFormatter().formatMessage(entry));
    if (entry.getThrown() != null) {
      entry.getThrown().printStackTrace(new PrintWriter(text.append(": ")));
    }
    String component = String.valueOf(entry.getLoggerName()).replace(ROOT + ".", "");
    output.offer(format.line(entry.getLevel(), component, text.toString().stripTrailing()));
  }

  @Override
  public void flush() {}

  /// The output stays open until the process exits.
  @Override
  public void close() {}
}
