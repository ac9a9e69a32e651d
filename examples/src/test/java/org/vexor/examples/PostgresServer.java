package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A server of Debian's PostgreSQL package on loopback, with a database in a temporary directory.
final class PostgresServer implements AutoCloseable {
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

  private final Path programs;
  private final Path data;
  private final int port;

  /// Creates the database in the empty `directory` and starts the server. Skips the test if
  /// PostgreSQL is not installed.
  PostgresServer(Path directory, int port) throws IOException {
    assumeTrue(Files.isDirectory(VERSIONS), "postgresql is not installed");
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
    }
    assumeTrue(Files.exists(programs.resolve("initdb")), "postgresql is not installed");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    this.data = directory.resolve("data");
    this.port = port;
    run("initdb", "--no-sync", "--auth=trust", "--username=indexer", "--locale=C");
    start();
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=indexer";
  }

  void start() throws IOException {
    String options = "-c listen_addresses=127.0.0.1 -c unix_socket_directories= -p " + port;
    run("pg_ctl", "start", "--log=" + data.resolveSibling("log"), "--options=" + options);
  }

  /// Stops the server without a checkpoint, so that the next start recovers from the log.
  void crash() throws IOException {
    run("pg_ctl", "stop", "--mode=immediate");
  }

  /// Returns the first column of a query's rows.
  List<String> query(String sql) throws SQLException {
    try (var connection = DriverManager.getConnection(url());
        var statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  private void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) { // which PostgreSQL refuses to run as
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
    }
    command.addAll(List.of(programs.resolve(program).toString(), "--pgdata=" + data));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(data.resolveSibling(".").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.onExit().join().exitValue(), output);
  }

  @Override
  public void close() throws IOException {
    if (Files.exists(data.resolve("postmaster.pid"))) {
      crash();
    }
  }
}
