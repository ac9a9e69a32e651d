package org.vexor.bench.store;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Runs both stores, and prints Markdown tables of their cost and of their durability after
/// SIGKILL.
final class StoreComparison {
  private static final List<String> KINDS = List.of("ring", "rocksdb");

  private final Path directory;
  private final String maxBytes;

  private StoreComparison(Path directory, String maxBytes) {
    this.directory = directory;
    this.maxBytes = maxBytes;
  }

  /// Runs the measurement.
  ///
  /// @param args a directory on the disk to measure, the size limit in bytes, the number of shreds,
  ///   shreds per second, rounds, and kills
  public static void main(String[] args) throws IOException {
    var comparison = new StoreComparison(Path.of(args[0]), args[1]);
    System.out.println("| store | CPU per shred | memory | written | on disk | duration |");
    System.out.println("|---|---|---|---|---|---|");
    for (int round = 0; round < Integer.parseInt(args[4]); round++) {
      for (String kind : KINDS) {
        comparison.cost(kind, args[2], args[3]);
      }
    }
    System.out.println("\n| store | kills | lost committed data | maximum time to reopen |");
    System.out.println("|---|---|---|---|");
    for (String kind : KINDS) {
      comparison.kill(kind, args[2], args[3], Integer.parseInt(args[5]));
    }
  }

  private void cost(String kind, String shreds, String perSecond) throws IOException {
    clear();
    try (BufferedReader lines = start(kind, shreds, perSecond).inputReader()) {
      String[] cost = resultLine(lines, "cost ").split(" ", -1);
      System.out.printf(
          "| %s | %s µs | %s MiB | %s MiB | %s MiB | %s s |%n",
          kind, cost[2], cost[3], cost[4], cost[5], cost[1]);
    }
  }

  private void kill(String kind, String shreds, String perSecond, int kills) throws IOException {
    var random = new Random(1);
    int lost = 0;
    long maxOpenMs = 0;
    for (int kill = 0; kill < kills; kill++) {
      clear();
      Process writer = start(kind, shreds, perSecond);
      int commitsUntilKill = 10 + random.nextInt(200);
      String committed = "";
      try (BufferedReader lines = writer.inputReader()) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith("safe ") && line.endsWith(";")) {
            committed = line.substring(5, line.length() - 1);
            if (--commitsUntilKill == 0) {
              writer.toHandle().destroyForcibly();
            }
          }
        }
      }
      try (BufferedReader lines = start(kind, "find", committed).inputReader()) {
        String[] found = resultLine(lines, "found ").split(" ", -1);
        lost += found[1].equals("true") ? 0 : 1;
        maxOpenMs = Math.max(maxOpenMs, Long.parseLong(found[2]));
      }
    }
    System.out.printf("| %s | %d | %d times | %d ms |%n", kind, kills, lost, maxOpenMs);
  }

  private static String resultLine(BufferedReader lines, String start) {
    List<String> all = lines.lines().toList();
    return all.stream()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("it failed: " + all));
  }

  private Process start(String kind, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                StoreTrial.class.getName(),
                kind,
                directory.toString(),
                maxBytes));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /// Empties the directory, which the script created for this run.
  private void clear() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .sorted(Comparator.reverseOrder())
          .filter(file -> !file.equals(directory))
          .forEach(StoreComparison::delete);
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
