package org.vexor.node.cli.keygen;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.settings.Secrets;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor keygen`: creates and inspects keypair files in the format of the Solana CLI.
@Command(
    name = "keygen",
    description = {
      "Create a Solana keypair file, or show its public key.",
      "Example: vexor keygen identity.json",
      "Example: vexor keygen --show identity.json"
    })
public final class KeygenCommand implements Callable<Integer>, OptionEffects.Conditional {

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "FILE", description = "Keypair file")
  private Path file;

  @Option(names = "--show", description = "Print the public key of an existing keypair file")
  private boolean show;

  @Option(names = "--force", description = "Overwrite an existing keypair file; its key is lost")
  private boolean force;

  @Option(
      names = "--from",
      paramLabel = "KEY_FILE|-",
      description =
          "Import the private key in KEY_FILE instead of generating one; - reads standard"
              + " input. The key may be a JSON byte array, or base58 text as exported by wallets")
  private @Nullable String importSource;

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(!show, "with --show", "--from");
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    if (show && force) {
      throw new ParameterException(spec.commandLine(), "--show cannot be combined with --force");
    }
    PrintWriter out = spec.commandLine().getOut();
    try {
      if (show) {
        out.println(KeypairFile.read(file).publicKey());
      } else if (Secrets.redactKeys(file.toString())
          .matches("[^/]*" + Secrets.KEY_MARKER + "[^/]*")) {
        throw new ConfigException(Secrets.KEY_MARKER + " is not a file name");
      } else {
        Keypair keypair = importSource == null ? Keypair.generate() : importKey(importSource);
        KeypairFile.write(file, keypair, force);
        Pubkey publicKey = keypair.publicKey();
        out.println("wrote " + file + ", public key " + publicKey);
      }
      return 0;
    } catch (FileAlreadyExistsException e) {
      throw new ConfigException(
          file + " already exists; --force overwrites it and destroys its key", e);
    } catch (NoSuchFileException e) {
      throw new ConfigException(
          show ? file + ": no such file" : file + ": its directory does not exist", e);
    } catch (IOException e) {
      throw new ConfigException(file + ": " + UserFile.reason(e), e);
    } catch (UnsupportedOperationException e) {
      throw new ConfigException(file + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private static Keypair importKey(String source) throws ConfigException {
    String prefix = "--from " + source + ": ";
    try {
      return source.equals("-")
          ? KeypairFile.parse(UserFile.SECRET.bytes(System.in))
          : KeypairFile.read(PathConverter.convert("--from", source));
    } catch (IOException e) {
      throw new ConfigException(prefix + UserFile.reason(e), e);
    }
  }
}
