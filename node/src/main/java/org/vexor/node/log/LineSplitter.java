package org.vexor.node.log;

import java.io.Writer;
import java.util.function.Consumer;

/// A writer that splits its input into lines and passes each complete line to a consumer. It relies
/// on the enclosing `PrintWriter` for locking.
final class LineSplitter extends Writer {
  private final Consumer<String> lines;
  private final Runnable onFlush;
  private final StringBuilder line = new StringBuilder();

  LineSplitter(Consumer<String> lines, Runnable onFlush) {
    this.lines = lines;
    this.onFlush = onFlush;
  }

  @Override
  public void write(char[] text, int from, int length) {
    for (int i = from; i < from + length; i++) {
      if (text[i] == '\n') {
        lines.accept(line.toString());
        line.setLength(0);
      } else if (text[i] != '\r') {
        line.append(text[i]);
      }
    }
  }

  @Override
  public void flush() {
    onFlush.run();
  }

  @Override
  public void close() {
    flush();
  }
}
