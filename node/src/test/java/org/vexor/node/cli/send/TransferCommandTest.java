package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;

/// Tests `vexor transfer` against a localnet.
final class TransferCommandTest {
  @TempDir private Path directory;

  private static Signature runTransfer(RunningLocalnet cluster, Path payerFile, Pubkey recipient) {
    CliRun run =
        CliRun.of(
            "transfer",
            "--cluster",
            "localnet:" + cluster.url().getPort(),
            "--ws",
            cluster.webSocket().toString(),
            "--identity",
            payerFile.toString(),
            "--to",
            recipient.toString(),
            "--allow-unfunded-recipient",
            "--lamports",
            "5");
    assertEquals(0, run.exitCode(), () -> run.out() + run.err());
    assertTrue(run.out().contains("1 transactions: 1 landed"), run.out());
    String line =
        run.out().lines().filter(each -> each.startsWith("signature ")).findFirst().orElseThrow();
    return Signature.fromBase58(line.substring("signature ".length()).strip());
  }

  @Test
  void identicalTransfersGetDifferentSignatures() throws Exception {
    Path payerFile = directory.resolve("payer.json");
    Keypair _ = KeypairFile.generate(payerFile, false);
    Pubkey recipient = Keypair.generate().publicKey();
    try (RunningLocalnet cluster = new RunningLocalnet()) {
      cluster.awaitBlock();
      Signature first = runTransfer(cluster, payerFile, recipient);
      Signature second = runTransfer(cluster, payerFile, recipient);
      assertNotEquals(first, second);
      assertTrue(cluster.localnet().view().slotOf(first).isPresent());
      assertTrue(cluster.localnet().view().slotOf(second).isPresent());
    }
  }
}
