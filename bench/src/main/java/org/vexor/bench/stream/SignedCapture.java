package org.vexor.bench.stream;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.turbine.capture.CaptureWriter;

/// Writes a pcap file of blocks with mainnet's transaction mix and valid signatures.
public final class SignedCapture {
  private static final int PAYERS = 3_000;
  private static final int TVU_PORT = 9004;
  private static final long SHRED_INTERVAL_NS = 200_000;

  private SignedCapture() {}

  /// The arguments are the file, and its size in megabytes.
  public static void main(String[] arguments) throws IOException {
    var random = new SplittableRandom(1);
    List<Ed25519Signer> payers =
        Stream.generate(() -> new Ed25519Signer(Keypair.generate())).limit(PAYERS).toList();
    var blocks =
        MixedBlocks.signedBy(each -> sign(each.message(), payers.get(random.nextInt(PAYERS))));
    Path file = Path.of(arguments[0]);
    long timeNs = 0;
    try (var writer =
        CaptureWriter.pcap(
            new BufferedOutputStream(Files.newOutputStream(file), 1 << 20), TVU_PORT, TVU_PORT)) {
      while (Files.size(file) < Long.parseLong(arguments[1]) * 1_000_000) {
        long _ = blocks.extend(1);
        for (byte[] shred : blocks.shreds) {
          timeNs += SHRED_INTERVAL_NS;
          writer.write(timeNs, shred, 0, shred.length);
        }
        blocks.shreds.clear();
        blocks.feePayers.clear();
      }
    }
  }

  private static Transaction sign(Message original, Ed25519Signer payer) {
    var accounts = new ArrayList<>(original.accounts());
    accounts.set(0, payer.publicKey());
    var message =
        new Message(
            original.version(),
            1,
            0,
            1,
            accounts,
            Hash.ZERO,
            original.instructions(),
            original.lookups(),
            original.config());
    return new Transaction(List.of(payer.sign(message.toByteArray())), message);
  }
}
