package org.vexor.linux.host;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The state of 2 MiB huge pages.
///
/// @param total the number reserved by vm.nr_hugepages
/// @param free the number not in use
/// @param transparent the transparent huge page mode: `always`, `madvise`, `never`, or empty if
///   unknown
public record HugePages(long total, long free, String transparent) {
  private static final String DIRECTORY = "sys/kernel/mm/hugepages/hugepages-2048kB/";
  private static final Pattern SELECTED_MODE = Pattern.compile(".*\\[(\\w+)].*");

  /// Reads the state; empty if the kernel does not report pages of that size.
  public static Optional<HugePages> read(HostFiles files) {
    Optional<Long> total = number(files, DIRECTORY + "nr_hugepages");
    Optional<Long> free = number(files, DIRECTORY + "free_hugepages");
    if (total.isEmpty() || free.isEmpty()) {
      return Optional.empty();
    }
    String transparent =
        files.read("sys/kernel/mm/transparent_hugepage/enabled").value().orElse("");
    Matcher matcher = SELECTED_MODE.matcher(transparent);
    return Optional.of(
        new HugePages(total.get(), free.get(), matcher.matches() ? matcher.group(1) : ""));
  }

  private static Optional<Long> number(HostFiles files, String path) {
    return files.read(path).value().filter(text -> text.matches("\\d{1,18}")).map(Long::parseLong);
  }
}
