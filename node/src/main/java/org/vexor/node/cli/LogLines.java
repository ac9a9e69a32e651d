package org.vexor.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/// How a program that runs on speaks on stderr: as people read it, with time and level, or an
/// object a line. What it puts out on stdout is not touched.
final class LogLines extends Writer {
  private static final String FORMAT = "--log-format";
  private static final String QUIET = "--quiet";

  /// With which our own errors begin.
  private static final String ERROR = "vexor: ";

  private final PrintWriter to;
  private final Form form;
  private final boolean isQuiet;
  private final StringBuilder line = new StringBuilder();

  /// What can be asked for.
  enum Form {
    PLAIN,
    TIME,
    JSON;

    static Form named(String word) {
      return Arrays.stream(values())
          .filter(form -> form.name().toLowerCase(Locale.ROOT).equals(word))
          .findFirst()
          .orElseThrow(
              () -> new TypeConversionException("'" + word + "' is not plain, time or json"));
    }

    String of(Level level, String message) {
      Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
      String word =
          level.intValue() >= Level.SEVERE.intValue()
              ? "error"
              : level.intValue() >= Level.WARNING.intValue() ? "warning" : "info";
      return switch (this) {
        case PLAIN -> message;
        case TIME -> "%s %-7s %s".formatted(now, word, message);
        case JSON ->
            JsonNodeFactory.instance
                .objectNode()
                .put("time", now.toString())
                .put("level", word)
                .put("message", message.strip())
                .toString();
      };
    }
  }

  private LogLines(PrintWriter to, Form form, boolean isQuiet) {
    this.to = to;
    this.form = form;
    this.isQuiet = isQuiet;
  }

  /// Gives the options to a command that runs until it is stopped.
  static void addOptions(CommandSpec command) {
    command
        .addOption(
            OptionSpec.builder(FORMAT)
                .paramLabel("plain|time|json")
                .type(Form.class)
                .converters(Form::named)
                .description(
                    "messages on stderr as they are (plain, the default), with time and level, or"
                        + " as an object a line")
                .build())
        .addOption(
            OptionSpec.builder(QUIET)
                .type(boolean.class)
                .arity("0")
                .description("say on stderr only what went wrong")
                .build());
  }

  /// Runs what was parsed, its messages as its options say.
  static int execute(ParseResult all) {
    ParseResult last = all;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    Form form = last.matchedOptionValue(FORMAT, Form.PLAIN);
    boolean isQuiet = last.matchedOptionValue(QUIET, false);
    if (form != Form.PLAIN || isQuiet) {
      CommandLine line = all.commandSpec().commandLine();
      line.setErr(new PrintWriter(new LogLines(line.getErr(), form, isQuiet)));
    }
    if (form != Form.PLAIN) {
      for (Handler handler : Logger.getLogger("").getHandlers()) {
        handler.setFormatter(new Records(form));
      }
    }
    return new CommandLine.RunLast().execute(all);
  }

  @Override
  public void write(char[] text, int from, int length) {
    for (int i = from; i < from + length; i++) {
      if (text[i] == '\n') {
        end();
      } else if (text[i] != '\r') {
        line.append(text[i]);
      }
    }
  }

  private void end() {
    String message = line.toString();
    line.setLength(0);
    boolean isError = message.startsWith(ERROR);
    boolean isWarning = message.startsWith("warning: ");
    if (!message.isBlank() && (isError || isWarning || !isQuiet)) {
      to.println(form.of(isError ? Level.SEVERE : isWarning ? Level.WARNING : Level.INFO, message));
    }
  }

  @Override
  public void flush() {
    to.flush();
  }

  @Override
  public void close() throws IOException {
    to.close();
  }

  /// What libraries log, in the same form.
  private static final class Records extends Formatter {
    private final Form form;

    Records(Form form) {
      this.form = form;
    }

    @Override
    public String format(LogRecord entry) {
      String cause = entry.getThrown() == null ? "" : ": " + entry.getThrown();
      String message =
          String.format(
              Locale.ROOT, "%s: %s%s", entry.getLoggerName(), formatMessage(entry), cause);
      return form.of(entry.getLevel(), message) + System.lineSeparator();
    }
  }
}
