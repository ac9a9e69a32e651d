package org.vexor.node.log;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import org.vexor.base.text.Printable;

/// Escapes control characters other than line feeds and tabs, so that text from remote peers in a
/// command's output cannot control the terminal. It relies on the enclosing `PrintWriter` for
/// locking.
public final class EscapingWriter extends Writer {
  private final Writer out;

  private EscapingWriter(Writer out) {
    this.out = out;
  }

  /// Returns a writer that passes escaped text to `target`, and flushes after every `println`.
  public static PrintWriter to(PrintWriter target) {
    return new PrintWriter(new EscapingWriter(target), true) {
      @Override
      public boolean checkError() {
        return target.checkError(); // Report the target's errors, such as a closed pipe.
      }
    };
  }

  @Override
  public void write(char[] text, int offset, int length) throws IOException {
    int start = offset;
    for (int i = offset; i < offset + length; i++) {
      if (text[i] == '\n' || text[i] == '\t') {
        out.append(Printable.line(new String(text, start, i - start))).append(text[i]);
        start = i + 1;
      }
    }
    out.write(Printable.line(new String(text, start, offset + length - start)));
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
