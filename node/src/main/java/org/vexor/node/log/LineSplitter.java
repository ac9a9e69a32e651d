package org.vexor.node.log;

import java.io.Writer;
import java.util.function.Consumer;

/// A writer that splits its input into lines and passes each complete line to a consumer. Carriage
/// returns are discarded, and a last line without a line feed is never passed on. It relies on the
/// enclosing `PrintWriter` for locking.
final class LineSplitter extends Writer {
  private final Consumer<String> lineConsumer;
  private final Runnable onFlush;
  private final StringBuilder line = new StringBuilder();

  LineSplitter(Consumer<String> lineConsumer, Runnable onFlush) {
    this.lineConsumer = lineConsumer;
    this.onFlush = onFlush;
  }

  @Override
  public void write(char[] text, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      if (text[i] == '\n') {
        lineConsumer.accept(line.toString());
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
