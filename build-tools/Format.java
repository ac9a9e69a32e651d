import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Runs google-java-format on every Java file of the tree: `check` lists the files that differ and
/// fails, and `fix` rewrites them. The build runs this source file on the JDK that compiles.
final class Format {
  private static final Formatter FORMATTER =
      new Formatter(
          JavaFormatterOptions.builder().style(JavaFormatterOptions.Style.GOOGLE).build());

  public static void main(String[] arguments) throws IOException {
    boolean fix = arguments[0].equals("fix");
    Path root = Path.of(arguments[1]);
    var different = new ConcurrentLinkedQueue<Path>();
    sources(root).parallelStream().forEach(file -> process(file, fix, different));
    if (!different.isEmpty() && !fix) {
      different.stream()
          .sorted()
          .forEach(file -> System.err.println("not formatted: " + root.relativize(file)));
      System.err.println("to fix it: mvn -N process-sources -Pformat");
      System.exit(1);
    }
    System.out.println((fix ? "formatted: " : "differing from the format: ") + different.size());
  }

  private static List<Path> sources(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> !file.toString().contains("/target/"))
          .toList();
    }
  }

  private static void process(Path file, boolean fix, ConcurrentLinkedQueue<Path> different) {
    try {
      String source = Files.readString(file);
      String formatted =
          FORMATTER.formatSource(
              RemoveUnusedImports.removeUnusedImports(
                  ImportOrderer.reorderImports(source, JavaFormatterOptions.Style.GOOGLE)));
      if (!formatted.equals(source)) {
        different.add(file);
        if (fix) {
          Files.writeString(file, formatted);
        }
      }
    } catch (IOException | FormatterException e) {
      System.err.println(file + ": " + e.getMessage());
      different.add(file);
    }
  }
}
