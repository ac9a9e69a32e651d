package org.vexor.node.cli.send;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.DuplicateKeyException;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.vexor.base.text.PathResolver;
import org.vexor.base.text.UserFile;
import org.vexor.node.settings.Secrets;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;

/// The settings of the Solana CLI (`solana config set`), which are the defaults for the RPC URL and
/// the fee payer. The file is read only when a setting is needed. An unreadable or ambiguous file
/// is an error, because falling back to a default could pay fees from the wrong account.
///
/// @param directory contains `cli/config.yml` and `id.json`, both optional
record SolanaConfig(Path directory) {
  private static final String FIX = "; correct it, or delete the file and run 'solana config set'";

  /// The configuration in the home directory. As for the Solana CLI, that is `HOME`, or the user's
  /// entry in `/etc/passwd` if the variable is unset or empty.
  static SolanaConfig ofCurrentUser(CommandSpec command) {
    return new SolanaConfig(
        Path.of(PathResolver.homeOf(Settings.environment(command)), ".config/solana"));
  }

  Path file() {
    return directory.resolve("cli/config.yml");
  }

  Optional<String> rpcUrl() throws ConfigException {
    return setting("json_rpc_url").filter(value -> !value.isEmpty());
  }

  /// Returns the WebSocket URL, or empty if it is not set and must be derived from the RPC URL.
  Optional<String> webSocketUrl() throws ConfigException {
    return setting("websocket_url").filter(value -> !value.isEmpty());
  }

  /// Returns the keypair file of the fee payer: `keypair_path` if it is set, otherwise `id.json`.
  ///
  /// @throws ConfigException if that is not an existing file, such as `usb://ledger`
  Path keypairFile() throws ConfigException {
    String path = setting("keypair_path").orElse(directory.resolve("id.json").toString());
    if (Files.notExists(Path.of(path))) {
      throw new ConfigException(
          "no fee payer: the Solana CLI's keypair %s is not an existing file; set --identity KEYPAIR"
              .formatted(Secrets.redactKeys(path)));
    }
    return Path.of(path);
  }

  private Optional<String> setting(String name) throws ConfigException {
    String errorPrefix = "Solana CLI configuration " + file() + ": ";
    try {
      return findValue(UserFile.SETTINGS.read(file()), name);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new ConfigException(errorPrefix + UserFile.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(errorPrefix + e.getMessage(), e);
    }
  }

  /// Returns the value of the key `name`, or empty if the file does not mention it.
  ///
  /// @throws IllegalArgumentException if the file is not a YAML mapping with unique keys, or the
  ///   key is misplaced or its value is not a string
  private static Optional<String> findValue(String yaml, String name) {
    if (parse(yaml) instanceof Map<?, ?> settings) {
      // A wrong indentation or a missing space makes the key part of another setting.
      if (!settings.toString().contains(name)) {
        return Optional.empty();
      }
      if (settings.containsKey(name)
          && Objects.requireNonNullElse(settings.get(name), "") instanceof String value) {
        return Optional.of(value);
      }
    }
    throw new IllegalArgumentException("expected a line '" + name + ": VALUE'" + FIX);
  }

  /// Errors omit the parser's message, which quotes the line, because a URL may contain a token.
  private static Object parse(String yaml) {
    try {
      // Text that is copied from a web page can have a no-break space after a key.
      Object root =
          new Load(LoadSettings.builder().build()).loadFromString(yaml.replace(":\u00a0", ": "));
      return Objects.requireNonNullElse(root, Map.of());
    } catch (MarkedYamlEngineException e) {
      String line = e.getProblemMark().map(at -> "line " + (at.getLine() + 1) + ": ").orElse("");
      String problem = e instanceof DuplicateKeyException ? "duplicate key" : "not valid YAML";
      throw new IllegalArgumentException(line + problem + FIX);
    } catch (YamlEngineException _) {
      throw new IllegalArgumentException("not valid YAML" + FIX);
    }
  }
}
