package org.vexor.node.cli.options;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.files.InputFile;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import picocli.CommandLine.Option;

/// The `--identity` option, which names the file with the Ed25519 keypair that identifies this
/// process to other Solana nodes.
public final class IdentityOption implements Validated {
  @Option(
      names = "--identity",
      paramLabel = "KEYPAIR",
      converter = InputFile.class,
      description =
          "Identity keypair file. Joining gossip with a running validator's key stops it; see run --tpu-identity (default: a new identity at every start)")
  private @Nullable Path keypairFile;

  boolean isSet() {
    return keypairFile != null;
  }

  /// Reads the keypair file, or generates a keypair if the option is not set.
  public Keypair keypair() throws ConfigException {
    Path file = keypairFile;
    return file == null
        ? Keypair.generate()
        : ConfigException.parse("--identity " + file, () -> KeypairFile.read(file));
  }

  @Override
  public List<?> validate() throws ConfigException {
    return keypairFile == null ? List.of() : List.of(keypair());
  }
}
