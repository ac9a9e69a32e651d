package org.vexor.bench.process;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A period in which a JVM or a CPU did not run, in the time of `System.nanoTime`.
public record Pause(long fromNs, long toNs) {
  /// A safepoint, or a thread that waited for ZGC to free memory. Both are logged when they end.
  private static final Pattern LOG_LINE =
      Pattern.compile(
          "\\[(\\d+)ns] (?:Safepoint .*Total: (\\d+) ns|Allocation Stall .* ([\\d.]+)ms)");

  /// The JVM option that writes a log for [#read].
  public static String logOption(Path directory) {
    return "-Xlog:safepoint,gc:file=" + directory.resolve("pauses-%p.log") + ":timenanos";
  }

  /// Reads the pauses of the JVM with this process ID.
  public static List<Pause> read(Path directory, long pid) throws IOException {
    return LOG_LINE
        .matcher(Files.readString(directory.resolve("pauses-" + pid + ".log")))
        .results()
        .map(
            line -> {
              long toNs = Long.parseLong(line.group(1));
              long ns =
                  line.group(2) != null
                      ? Long.parseLong(line.group(2))
                      : Math.round(Double.parseDouble(line.group(3)) * 1e6);
              return new Pause(toNs - ns, toNs);
            })
        .toList();
  }

  /// Omits the periods that overlap a pause, or an equally long time after it, in which the delayed
  /// work arrives as a burst.
  public static List<Range<Long>> omit(List<Range<Long>> periodsNs, List<Pause> pauses) {
    RangeSet<Long> affected = TreeRangeSet.create();
    pauses.forEach(
        pause -> affected.add(Range.closed(pause.fromNs(), pause.toNs() + pause.lengthNs())));
    return periodsNs.stream().filter(period -> !affected.intersects(period)).toList();
  }

  public long lengthNs() {
    return toNs - fromNs;
  }
}
