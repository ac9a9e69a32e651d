package org.vexor.node.log;

import java.io.IOException;
import java.io.PrintWriter;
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
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.Printable;
import org.vexor.runtime.status.NodeLog;

/// The asynchronous log of a long-running command. Thread-safe.
///
/// Three sources share its format and output: the JDK loggers that the libraries use, the [NodeLog]
/// of each node component, and the lines that the command itself prints to the writer from
/// [#install].
///
/// The configured levels apply to all three, with one exception: if the base (default) level is
/// info, a library's logger for which no level is configured keeps its previous level, which in
/// `vexor` is normally warning.
public final class ProcessLog extends Handler {
  private static final String BASE_PACKAGE = "org.vexor";

  private final LineOutput output;
  private final LogFormat format;
  private final LogLevels levels;
  private final boolean logsToFile;

  /// Strong references to the configured loggers, because the JDK forgets the level of a logger
  /// that is garbage collected.
  private final List<Logger> configuredLoggers = new ArrayList<>();

  ProcessLog(LineOutput output, boolean logsToFile, LogFormat format, LogLevels levels) {
    this.output = output;
    this.logsToFile = logsToFile;
    this.format = format;
    this.levels = levels;
    setFormatter(new SimpleFormatter());
  }

  /// Installs this log in place of the JDK's console handler, and returns the writer for the
  /// command's own messages, which logs each line at the info level. For other levels, use [#of] or
  /// [#printError].
  ///
  /// @param file the log file; empty for standard error
  public static PrintWriter install(Optional<Path> file, LogFormat format, LogLevels levels)
      throws IOException {
    LongFunction<String> droppedLinesMarker =
        count -> format.line(Level.WARNING, "", "dropped " + count + " log lines", null);
    LineOutput output =
        file.isPresent()
            ? LineOutput.file("log", file.get(), droppedLinesMarker)
            : LineOutput.stderr(droppedLinesMarker);
    var log = new ProcessLog(output, file.isPresent(), format, levels);
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      if (handler instanceof java.util.logging.ConsoleHandler) {
        root.removeHandler(handler);
      }
    }
    root.addHandler(log);
    if (!levels.base().equals(Level.INFO)) {
      log.setLoggerLevel(BASE_PACKAGE, levels.base());
    }
    if (levels.base().intValue() > Level.INFO.intValue()) {
      root.setLevel(levels.base());
    }
    levels
        .components()
        .forEach((name, level) -> log.setLoggerLevel(BASE_PACKAGE + "." + name, level));
    Runtime.getRuntime().addShutdownHook(new Thread(LineOutput::flushAll, "flush-outputs"));
    PrintWriter messages = log.messages();
    LineOutput.errorLog = of(messages).named("output");
    return messages;
  }

  /// Returns a [NodeLog] that writes to the same destination as `messages`. If `messages` is the
  /// writer from [#install], the configured format and levels apply.
  public static NodeLog of(PrintWriter messages) {
    return messages instanceof MessageWriter messageWriter
        ? new ComponentLog(messageWriter.log, "")
        : NodeLog.to(messages);
  }

  /// Returns a new writer for the command's own messages, which logs each line.
  PrintWriter messages() {
    return new MessageWriter(this);
  }

  private void setLoggerLevel(String name, Level level) {
    configuredLoggers.add(Logger.getLogger(name));
    configuredLoggers.getLast().setLevel(level);
  }

  /// The log of one component. It bypasses the JDK's loggers, because on SIGINT the JDK's shutdown
  /// hook resets them before a command has printed its summary.
  ///
  /// @param name the component's name; empty for the command itself
  private record ComponentLog(ProcessLog log, String name) implements NodeLog {
    @Override
    public void log(System.Logger.Level level, String message) {
      // The text formats omit the component, so prefix debug messages with its name.
      String prefix = level.compareTo(System.Logger.Level.INFO) < 0 ? name + ": " : "";
      log.write(toJulLevel(level), name, prefix + message, null);
    }

    @Override
    public void log(System.Logger.Level level, String message, Throwable thrown) {
      log.write(toJulLevel(level), name, message, thrown);
    }

    @Override
    public NodeLog named(String component) {
      return new ComponentLog(log, component);
    }

    private static Level toJulLevel(System.Logger.Level level) {
      return Level.parse(Integer.toString(level.getSeverity()));
    }
  }

  /// The writer for the command's own messages.
  private static final class MessageWriter extends PrintWriter {
    private final ProcessLog log;

    MessageWriter(ProcessLog log) {
      super(new LineSplitter(line -> log.write(Level.INFO, "", line, null), () -> {}));
      this.log = log;
    }

    /// Escapes control characters, including line breaks, so that text from a remote peer cannot
    /// split `line` into several records.
    @Override
    public void println(String line) {
      super.println(Printable.line(line));
    }
  }

  /// Prints an error of the command after the program's name. If `messages` is the writer from
  /// [#install], it logs the error instead.
  public static void printError(PrintWriter messages, String text) {
    if (messages instanceof MessageWriter writer) {
      writer.log.write(Level.SEVERE, "", text, null);
      if (writer.log.logsToFile) {
        // An error may explain why the process exits, so also show it in the terminal or journal.
        System.err.println("vexor: " + Printable.line(text));
      }
    } else {
      messages.println("vexor: " + text);
      messages.flush();
    }
  }

  private void write(Level level, String component, String message, @Nullable Throwable thrown) {
    if (level.intValue() >= levels.threshold(component).intValue()
        && (format == LogFormat.PLAIN || !message.isBlank())) {
      output.offer(format.line(level, component, message, thrown));
    }
  }

  @Override
  public void publish(LogRecord logRecord) {
    String component = String.valueOf(logRecord.getLoggerName()).replace(BASE_PACKAGE + ".", "");
    String message = String.valueOf(getFormatter().formatMessage(logRecord));
    String text = format == LogFormat.JSON ? message : component + ": " + message;
    output.offer(
        format.line(
            logRecord.getLevel(),
            component,
            text,
            logRecord.getThrown())); // The logger has already filtered the record by level.
  }

  @Override
  public void flush() {}

  /// Does nothing, because the output stays open until the process exits.
  @Override
  public void close() {}
}
