package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// What people hold in their hands.
final class TransactionFilesTest {
  private static final InputStream NOTHING = InputStream.nullInputStream();

  @TempDir private Path folder;

  private static byte[] transfer() {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    return Transaction.sign(
            new MessageBuilder(payer.pubkey())
                .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), 1))
                .buildLegacy(Hash.ZERO),
            List.of(payer))
        .toByteArray();
  }

  private static byte[] json(byte[] bytes) {
    int[] numbers = new int[bytes.length];
    Arrays.setAll(numbers, i -> bytes[i] & 0xff);
    return Arrays.toString(numbers).getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void everyFormIsReadFromEverywhere() throws Exception {
    byte[] bytes = transfer();
    List<byte[]> forms =
        List.of(
            (Base64.getEncoder().encodeToString(bytes) + "\n").getBytes(StandardCharsets.US_ASCII),
            Base64.getMimeEncoder().encode(bytes),
            Base64.getUrlEncoder().withoutPadding().encode(bytes),
            Base58.encode(bytes).getBytes(StandardCharsets.US_ASCII),
            HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII),
            json(bytes));
    for (byte[] form : forms) {
      String text = new String(form, StandardCharsets.US_ASCII);
      assertArrayEquals(bytes, TransactionFiles.transaction(text, NOTHING).bytes(), text);
      assertArrayEquals(
          bytes, TransactionFiles.transaction("-", new ByteArrayInputStream(form)).bytes());
      Path file = Files.write(folder.resolve("transaction"), form);
      assertArrayEquals(
          bytes, TransactionFiles.transaction(file.toString(), NOTHING).bytes(), text);
    }
    Path file = Files.write(folder.resolve("bytes"), bytes);
    assertArrayEquals(bytes, TransactionFiles.transaction(file.toString(), NOTHING).bytes());
  }

  private static String refusal(String given) {
    return String.valueOf(
        assertThrows(UserException.class, () -> TransactionFiles.transaction(given, NOTHING))
            .getMessage());
  }

  @Test
  void whatIsNoneIsNamedWithItsFile() throws Exception {
    Path text = Files.writeString(folder.resolve("note.txt"), "pay the rent");
    assertTrue(refusal(text.toString()).startsWith(text + ": not a valid transaction"));
    assertTrue(refusal(folder.resolve("missing.txt").toString()).endsWith("no such file"));
    byte[] unsigned = transfer();
    Arrays.fill(unsigned, 1, 65, (byte) 0);
    assertTrue(refusal(Base64.getEncoder().encodeToString(unsigned)).contains("sign it first"));
  }

  @Test
  void aWalletsKeyBecomesAKeyFile() throws Exception {
    byte[] both = new byte[64];
    Arrays.fill(both, 0, 32, (byte) 7);
    Keypair keypair = Keypair.fromSeed(Arrays.copyOf(both, 32));
    System.arraycopy(keypair.publicKey().bytes(), 0, both, 32, 32);
    String secret = Base58.encode(both);
    Path exported = Files.writeString(folder.resolve("exported.txt"), secret + "\n");
    Path file = folder.resolve("id.json");
    CliRun run = CliRun.of("keygen", file.toString(), "--from", exported.toString());
    assertTrue(run.out().contains(keypair.publicKey().toString()), run.err());
    assertTrue(KeypairFile.read(file).publicKey().equals(keypair.publicKey()));
    Files.writeString(exported, secret.substring(0, 80));
    CliRun wrong = CliRun.of("keygen", file.toString(), "--from", exported.toString());
    assertFalse(wrong.err().contains(secret.substring(0, 8)), wrong.err());
  }

  @Test
  void whatSolanasToolsHaveSetIsRead() throws Exception {
    Files.createDirectories(folder.resolve("cli"));
    Files.writeString(folder.resolve("id.json"), "[]");
    SolanaConfig none = SolanaConfig.read(folder);
    assertTrue(none.rpc().isEmpty());
    assertTrue(none.key().isPresent());
    Files.writeString(
        folder.resolve("cli/config.yml"),
        """
        ---
        json_rpc_url: "http://127.0.0.1:8899"
        websocket_url: ''
        keypair_path: /nowhere/id.json
        address_labels:
          "11111111111111111111111111111111": System Program
        """);
    SolanaConfig config = SolanaConfig.read(folder);
    assertTrue(config.rpc().orElseThrow().equals("http://127.0.0.1:8899"));
    assertTrue(config.webSocket().isEmpty());
    assertTrue(config.key().isEmpty());
  }
}
