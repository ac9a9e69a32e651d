package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Tests the input formats of transactions, keypairs and the Solana CLI configuration.
final class TransactionFilesTest {
  private static final InputStream NO_INPUT = InputStream.nullInputStream();

  @TempDir private Path directory;

  private static byte[] signedTransfer() {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    return Transaction.sign(
            new MessageBuilder(payer.pubkey())
                .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), 1))
                .buildLegacy(Hash.ZERO),
            List.of(payer))
        .toByteArray();
  }

  private static byte[] toJsonArray(byte[] bytes) {
    int[] numbers = new int[bytes.length];
    Arrays.setAll(numbers, i -> bytes[i] & 0xff);
    return Arrays.toString(numbers).getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void readsEveryEncodingFromArgumentStdinAndFile() throws Exception {
    byte[] bytes = signedTransfer();
    List<byte[]> encodedForms =
        List.of(
            (Base64.getEncoder().encodeToString(bytes) + "\n").getBytes(StandardCharsets.US_ASCII),
            Base64.getMimeEncoder().encode(bytes),
            Base64.getUrlEncoder().withoutPadding().encode(bytes),
            Base58.encode(bytes).getBytes(StandardCharsets.US_ASCII),
            HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII),
            toJsonArray(bytes));
    for (byte[] encodedForm : encodedForms) {
      String text = new String(encodedForm, StandardCharsets.US_ASCII);
      assertArrayEquals(
          bytes, TransactionFiles.transactions(text, NO_INPUT).getFirst().bytes(), text);
      assertArrayEquals(
          bytes,
          TransactionFiles.transactions("-", new ByteArrayInputStream(encodedForm))
              .getFirst()
              .bytes());
      Path file = Files.write(directory.resolve("transaction"), encodedForm);
      assertArrayEquals(
          bytes, TransactionFiles.transactions(file.toString(), NO_INPUT).getFirst().bytes(), text);
    }
    Path file = Files.write(directory.resolve("bytes"), bytes);
    assertArrayEquals(
        bytes, TransactionFiles.transactions(file.toString(), NO_INPUT).getFirst().bytes());
  }

  private static String errorMessage(String source) {
    return String.valueOf(
        assertThrows(ConfigException.class, () -> TransactionFiles.transactions(source, NO_INPUT))
            .getMessage());
  }

  @Test
  void reportsInvalidInputWithItsFile() throws Exception {
    Path noteFile = Files.writeString(directory.resolve("note.txt"), "pay the rent");
    assertTrue(
        errorMessage(noteFile.toString()).startsWith(noteFile + ": not a valid transaction"));
    assertTrue(errorMessage(directory.resolve("missing.txt").toString()).endsWith("no such file"));
    String relative = "transactions/2026-12-29/signed-transfer-0001";
    assertEquals(relative + ": no such file", errorMessage(relative));
    byte[] unsigned = signedTransfer();
    // Zero the signature, which follows the one-byte signature count.
    Arrays.fill(unsigned, 1, 65, (byte) 0);
    assertTrue(
        errorMessage(Base64.getEncoder().encodeToString(unsigned)).contains("sign it first"));
  }

  @Test
  void reportsWhyAFileCannotBeChecked() throws Exception {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
    String message = errorMessage(loop.toString());
    assertTrue(message.startsWith(loop + " cannot be read: Too many levels"), message);
    String relative =
        errorMessage(
            Path.of("").toAbsolutePath().relativize(loop) + "/" + "a".repeat(180) + ".bin");
    assertTrue(relative.contains("cannot be read: Too many levels"), relative);
  }

  @Test
  void namesAMissingFileInFull() {
    String path = directory.resolve("a".repeat(70) + ".bin").toString();
    assertEquals(path + ": no such file", errorMessage(path));
  }

  @Test
  void reportsAnInaccessibleDirectory() throws Exception {
    Path locked =
        Files.createDirectory(
            directory.resolve("locked"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Path file = locked.resolve("transaction");
    // Root can search the directory regardless.
    String reason =
        Files.isExecutable(locked) ? "no such file" : "cannot be read: permission denied";
    String message = errorMessage(file.toString());
    assertTrue(message.endsWith(reason), message);
  }

  @Test
  void importsAKeyExportedFromAWallet() throws Exception {
    // A wallet exports a keypair as 64 bytes: the 32-byte seed, then the 32-byte public key.
    byte[] keypairBytes = new byte[64];
    Arrays.fill(keypairBytes, 0, 32, (byte) 7);
    Keypair keypair = Keypair.fromSeed(Arrays.copyOf(keypairBytes, 32));
    System.arraycopy(keypair.publicKey().bytes(), 0, keypairBytes, 32, 32);
    String secret = Base58.encode(keypairBytes);
    Path exported = Files.writeString(directory.resolve("exported.txt"), secret + "\n");
    Path file = directory.resolve("id.json");
    CliRun run = CliRun.of("keygen", file.toString(), "--from", exported.toString());
    assertTrue(run.out().contains(keypair.publicKey().toString()), run.err());
    assertTrue(KeypairFile.read(file).publicKey().equals(keypair.publicKey()));
    // The error message for a truncated key must not reveal the key.
    Files.writeString(exported, secret.substring(0, 80));
    CliRun truncatedKeyRun = CliRun.of("keygen", file.toString(), "--from", exported.toString());
    assertFalse(truncatedKeyRun.err().contains(secret.substring(0, 8)), truncatedKeyRun.err());
  }

  @Test
  void readsTheSolanaCliConfiguration() throws Exception {
    Files.createDirectories(directory.resolve("cli"));
    Files.writeString(directory.resolve("id.json"), "[]");
    SolanaConfig withoutConfigFile = new SolanaConfig(directory);
    assertTrue(withoutConfigFile.rpcUrl().isEmpty());
    assertEquals(directory.resolve("id.json"), withoutConfigFile.keypairFile());
    Files.writeString(
        directory.resolve("cli/config.yml"),
        """
        ---
        json_rpc_url: "http://127.0.0.1:8899"
        websocket_url: ''
        keypair_path: usb://ledger
        address_labels:
          "11111111111111111111111111111111": System Program
        """);
    SolanaConfig config = new SolanaConfig(directory);
    assertTrue(config.rpcUrl().orElseThrow().equals("http://127.0.0.1:8899"));
    assertTrue(config.webSocketUrl().isEmpty());
    String message =
        String.valueOf(assertThrows(ConfigException.class, config::keypairFile).getMessage());
    assertTrue(message.contains("usb://ledger is not an existing file"), message);
  }

  @Test
  void readsSeveralTransactionsFromOneFile() throws Exception {
    List<String> encoded =
        List.of(
            Base64.getEncoder().encodeToString(signedTransfer()), Base58.encode(signedTransfer()));
    for (String text :
        List.of(
            "# payouts\r\n" + String.join("\r\n\r\n", encoded),
            "[\"" + String.join("\",\n\"", encoded) + "\"]")) {
      Path file = Files.writeString(directory.resolve("list"), text, StandardCharsets.UTF_16);
      var views = TransactionFiles.transactions(file.toString(), NO_INPUT);
      assertEquals(2, views.size());
      assertEquals(encoded.getLast(), Base58.encode(views.getLast().bytes()));
    }
    Path damaged = Files.writeString(directory.resolve("damaged"), encoded.getFirst() + "\nAAAA\n");
    assertTrue(errorMessage(damaged.toString()).contains("transaction 2 of 2: not a valid"));
  }

  /// If the configuration file sets `keypair_path`, the result is that path or an error, in any
  /// encoding or syntax. It is never the default `id.json`.
  @Test
  void usesTheConfiguredKeypairPathOrFails() throws Exception {
    Files.writeString(directory.resolve("id.json"), "[]");
    Path payer = Files.writeString(directory.resolve("payer.json"), "[]");
    var config = new SolanaConfig(directory);
    Files.createDirectories(directory.resolve("cli"));
    String setting = "keypair_path: " + payer + " # Zoë\r\n";

    for (String text :
        List.of(
            setting,
            "\uFEFF" + setting,
            "  " + setting.replace(": ", ":\t"),
            setting.replace(": ", ":\u00a0"),
            "{\"keypair_path\": \"" + payer + "\"}",
            "keypair_path: >-\n  " + payer,
            "a: &payer " + payer + "\nkeypair_path: *payer")) {
      Files.writeString(config.file(), text);
      assertEquals(payer, config.keypairFile());
    }
    Files.writeString(config.file(), setting, StandardCharsets.UTF_16);
    assertEquals(payer, config.keypairFile());

    // In ISO 8859-1, the non-ASCII letter in the setting's comment is not valid UTF-8.
    Files.writeString(config.file(), setting, StandardCharsets.ISO_8859_1);
    assertThrows(ConfigException.class, config::keypairFile);
    for (String text :
        List.of(
            setting + "keypair_path: /other",
            setting + "---\nkeypair_path: /other",
            "keypair_path=a",
            "keypair_path:" + payer,
            "keypair_path: [a]",
            "address_labels:\n  " + setting,
            "json_rpc_url: a\n  keypair_path:" + payer,
            "json_rpc_url: \"http://host/?api-key=hidden\n" + setting)) {
      Files.writeString(config.file(), text);
      String message = assertThrows(ConfigException.class, config::keypairFile, text).toString();
      assertTrue(message.contains("solana config set") && !message.contains("hidden"), message);
    }
  }
}
