package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.node.settings.OptionTable;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.crypto.KeypairFile;
import picocli.CommandLine;

/// Tests the options that name a text input file. Each must give the same result for common
/// encodings and line endings, and reject an oversized file. Each must also reject an empty file,
/// except `--state` of `vexor aggregate`, which lists the nodes that have reported so far.
final class FileOptionsTest {
  /// The Unicode byte-order mark.
  private static final String BOM = "\uFEFF";

  /// The configuration keys of the path options that this test skips, because they name an output,
  /// a directory, a socket, an executable or a file that Vexor writes. The key `like` is skipped
  /// because it names a transaction file, which `TransactionFilesTest` covers, and `LeaderListTest`
  /// covers the leader lists. `tpu_identity` is read like `identity`, but only its path is kept.
  private static final Set<String> SKIPPED_KEYS =
      Set.of(
          "access_log",
          "contacts",
          "events",
          "guard",
          "leader_allowlist",
          "leader_denylist",
          "ledger",
          "like",
          "log",
          "program",
          "self_signed",
          "socket",
          "status_socket",
          "tpu_identity");

  /// Maps the name of a TOML table to a valid set of settings for it, separated by whitespace.
  /// `@NAME` stands for the path of the sample file `NAME`.
  private static final Map<String, String> TABLES =
      Map.of(
          "run",
          """
          shred_version=1 allow_unverified_shreds=true grpc=9010 nats='127.0.0.1:1' report_to='http://127.0.0.1:1'
          identity=@keypair stakes=@stakes
          leader_schedule=@schedule rank_map=@ranks grpc_cert=@cert.pem grpc_key=@key.pem
          stream_tokens=@tokens nats_creds=@creds nats_cert=@cert.pem nats_key=@key.pem report_token=@token""",
          "proxy",
          """
          listen='127.0.0.1:1' upstream='127.0.0.1:2' cert=@cert.pem key=@key.pem auth=@auth
          client_ca=@ca.pem stakes=@stakes upstream_ca=@ca.pem upstream_auth=@auth""",
          "aggregate",
          "listen='1' token=@token read_token=@token cert=@cert.pem key=@key.pem state=@names",
          "masque",
          "enabled=true proxy_host='127.0.0.1' ca=@ca.pem auth=@auth",
          "tunnel.socks",
          "proxy='127.0.0.1:1' ca=@ca.pem auth=@auth cert=@cert.pem key=@key.pem socks_auth=@auth",
          "stream",
          "token_file=@token ca=@ca.pem",
          "tpu.serve",
          "stakes=@stakes",
          "transfer",
          "identity=@keypair",
          "vote.send",
          "identity=@keypair authorized_voter=@keypair");

  private static final CommandLine VEXOR = VexorCommand.commandLine(Map.of());

  @TempDir private static Path directory;

  @BeforeAll
  static void writeFiles() throws Exception {
    writeSamples(directory, 1);
    writeSamples(Files.createDirectory(directory.resolve("other")), 2);
    try (var sparse = new RandomAccessFile(directory.resolve("oversized").toFile(), "rw")) {
      sparse.setLength(1 << 30);
    }
  }

  /// Writes one sample of each kind of file into the directory `target`.
  ///
  /// @param digit included in the token, credentials and name samples, so that calls with different
  ///   digits write different content. The other samples differ because their keys are random.
  private static void writeSamples(Path target, int digit) throws Exception {
    Pubkey publicKey = KeypairFile.generate(target.resolve("keypair"), false).publicKey();
    LocalAuthority.create(List.of("localhost"), List.of(), Instant.now(), new SecureRandom())
        .save(target);
    Map<String, String> texts =
        Map.of(
            "stakes",
            publicKey + " 5000000000\n",
            "schedule",
            "{\n\"%s\": [0, 1]\n}\n".formatted(publicKey),
            "ranks",
            """
                {"epoch": 0, "validators": [{"rank": 0, "votePubkey": "%s", "nodePubkey": "%s",
                "blsPubkeyCompressed": "%s", "stake": 1}]}
                """
                .formatted(publicKey, publicKey, BlsSecretKey.generate(new byte[32]).publicKey()),
            "tokens",
            "# clients\nalice 0123456789abcde%d # since May\n".formatted(digit),
            "token",
            "0123456789abcde%d\n".formatted(digit),
            "auth",
            "# clients\nbasic alice sécret%d\n".formatted(digit),
            "names",
            "node-%d\n".formatted(digit),
            "creds",
            "-----BEGIN NATS USER JWT-----\na.b.%d\n-----BEGIN USER NKEY SEED-----\nSU%s\n"
                .formatted(digit, "A".repeat(56)));
    for (Map.Entry<String, String> sample : texts.entrySet()) {
      Files.writeString(target.resolve(sample.getKey()), sample.getValue());
    }
  }

  static Stream<Arguments> fileOptions() {
    return TABLES.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(
            table ->
                Pattern.compile("(\\w+)=@(\\S+)")
                    .matcher(table.getValue())
                    .results()
                    .map(match -> Arguments.of(table.getKey(), match.group(1), match.group(2))));
  }

  @ParameterizedTest(name = "[{0}] {1}")
  @MethodSource("fileOptions")
  void readsEveryEncodingAndRejectsEmptyOrOversizedFiles(String table, String key, String sample)
      throws Exception {
    String original = Files.readString(directory.resolve(sample));
    Path file = directory.resolve("variant");
    Files.writeString(file, original);
    String expected = parse(table, key);
    Map<String, byte[]> variants =
        Map.of(
            "byte-order mark", (BOM + original).getBytes(StandardCharsets.UTF_8),
            "UTF-16", (BOM + original).getBytes(StandardCharsets.UTF_16LE),
            "CRLF", original.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
            "blank lines",
                ("\n \n" + original.replace("\n", "\n\n")).getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> variant : variants.entrySet()) {
      Files.write(file, variant.getValue());
      assertEquals(expected, parse(table, key), variant.getKey());
    }

    // The comparison above is meaningful only if the result depends on the file's content.
    Files.write(file, Files.readAllBytes(directory.resolve("other").resolve(sample)));
    if (sample.equals("cert.pem") || sample.equals("key.pem")) {
      assertTrue(
          runConfigCheck(table, key, "variant").err().contains("does not match any certificate"));
    } else {
      assertNotEquals(expected, parse(table, key), "the result must depend on the file");
    }

    Files.write(file, new byte[0]);
    CliRun empty = runConfigCheck(table, key, "variant");
    // An empty state file is valid: it means that no node has reported to the aggregator yet.
    assertEquals(key.equals("state") ? 0 : 2, empty.exitCode(), empty.err());
    assertTrue(empty.exitCode() == 0 || empty.err().contains(file.toString()), empty.err());

    CliRun oversized = runConfigCheck(table, key, "oversized");
    assertEquals(2, oversized.exitCode());
    assertTrue(oversized.err().matches("(?s).*oversized.*exceeds the maximum.*"), oversized.err());
  }

  @Test
  void coversEveryFileOption() {
    List<OptionTable> tables = OptionTable.all(VEXOR.getCommandSpec());
    // Track options by their Java field, because commands share option groups.
    Set<Object> coveredFields = new HashSet<>();
    for (OptionTable table : tables) {
      table
          .options()
          .forEach(
              (key, option) -> {
                if (TABLES.getOrDefault(table.name(), "").matches("(?s)(.*\\s)?" + key + "=@.*")) {
                  coveredFields.add(option.userObject());
                }
              });
    }
    List<String> missing = new ArrayList<>();
    for (OptionTable table : tables) {
      table
          .options()
          .forEach(
              (key, option) -> {
                boolean isFile =
                    option.type() == Path.class
                        || option.paramLabel().matches(".*(FILE|KEYPAIR).*");
                if (isFile
                    && !option.hidden()
                    && !SKIPPED_KEYS.contains(key)
                    && !coveredFields.contains(option.userObject())) {
                  missing.add(table.name() + "." + key);
                }
              });
    }
    assertEquals(List.of(), missing, "add these options to TABLES");
  }

  /// Returns a [DeepDescription] of the values that the command of `table` parses from its files,
  /// when the setting `key` points to the file "variant" in the test's directory.
  private static String parse(String table, String key) throws Exception {
    return DeepDescription.of(
        ConfigCheck.run(VEXOR.getCommandSpec(), writeConfig(table, key, "variant"), _ -> {})
            .values());
  }

  /// Writes a `vexor.toml` with the settings of `table`, in which `key` points to `file`.
  private static Path writeConfig(String table, String key, String file) throws IOException {
    // When `auth` is tested, remove the other authentication settings, because they would make an
    // empty credentials file valid. The pattern `^` removes nothing.
    String otherAuthPattern = key.equals("auth") ? "(client_ca|stakes)=\\S+" : "^";
    String settings =
        TABLES
            .getOrDefault(table, "")
            .replaceAll(otherAuthPattern, "")
            .replaceFirst("\\b" + key + "=@\\S+", key + "=@" + file)
            .replaceAll("\\s+", "\n")
            .replaceAll("@(\\S+)", "'" + Matcher.quoteReplacement(directory.toString()) + "/$1'");
    return Files.writeString(directory.resolve("vexor.toml"), "[" + table + "]\n" + settings);
  }

  private static CliRun runConfigCheck(String table, String key, String file) throws IOException {
    Path config = writeConfig(table, key, file);
    var err = new StringWriter();
    int exitCode =
        VEXOR
            .setOut(new PrintWriter(Writer.nullWriter()))
            .setErr(new PrintWriter(err, true))
            .execute("config", "check", config.toString());
    return new CliRun(exitCode, "", err.toString());
  }
}
