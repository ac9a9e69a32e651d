package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// The warnings about options that have no effect in combination with others.
final class IneffectiveOptionsTest {
  @TempDir private Path directory;

  /// Each command fails soon after its warnings, for want of an address or a file.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          proxy --cert=a --self-signed=b | --self-signed has no effect with --cert
          proxy --cert=a --cert-name=b | --cert-name has no effect with --cert
          proxy --key=a | --key has no effect without --cert
          proxy --log-targets | --log-targets has no effect without --access-log
          proxy --interface=a | --interface has no effect without AF_XDP
          proxy --ip-egress=nat | no effect without --ip-pool
          proxy --min-stake=2 | --min-stake has no effect without --stakes
          proxy --report-as=a | --report-as has no effect without --report-to
          localnet --nodes=1 --report-as=a | --report-as has no effect without --report-to
          tpu send --to=a --backend=udp --interface=a | --interface has no effect without AF_XDP
          tpu send --to=a --backend=udp --queues=1 | --queues has no effect with --backend udp
          tpu serve --listen=a --cores=2 --queues=1 | --queues has no effect with several --cores
          shreds replay absent --to=a --seed=2 | --seed has no effect without --loss or --shuffle
          keygen absent --show --from=a | --from has no effect with --show
          VOTE --like=a --timeout=5 | --timeout has no effect on Tower votes
          VOTE --like=a --strict-leader-keys | --strict-leader-keys has no effect without --vote-quic
          VOTE --skip=1 --vote-quic | --vote-quic has no effect on Alpenglow votes
          """)
  void warns(String commandLine, String warning) {
    String vote = "vote send --identity=absent --vote-account=a --guard=absent";

    CliRun run = RunningCommand.run(List.of(commandLine.replace("VOTE", vote).split(" ", -1)));

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.err().startsWith("warning: ") && run.err().contains(warning), run.err());
  }

  @Test
  void sendWarnsOfACommitmentWithoutAnRpcNode() {
    Keypair payer = Keypair.generate();
    Transaction transaction =
        Transaction.sign(
            new MessageBuilder(payer.publicKey()).buildLegacy(Hash.ZERO),
            List.of(TransactionSigner.of(payer)));

    CliRun run =
        RunningCommand.run(
            "send",
            "--entrypoint=a",
            "--commitment=finalized",
            Base64.getEncoder().encodeToString(transaction.toByteArray()));

    assertTrue(run.err().contains("--commitment has no effect without an RPC node"), run.err());
  }

  @Test
  void configCheckWarnsOfAProxyKey() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[proxy]\nlisten = '127.0.0.1:0'\nself_signed = 'pki'\nlog_targets = true\n");

    CliRun run = RunningCommand.runSuccessfully("config", "check", file);

    assertTrue(run.err().contains("has no effect without"), run::toString);
  }
}
