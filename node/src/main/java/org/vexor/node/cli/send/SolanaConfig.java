package org.vexor.node.cli.send;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.vexor.base.text.PathResolver;
import org.vexor.base.text.TextLine;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.settings.Secrets;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.io.FileFailure;
import picocli.CommandLine.Model.CommandSpec;

/// The settings of the Solana CLI (`solana config set`), which are the defaults for the RPC URL and
/// the fee payer. The file is read only when a setting is needed. An unreadable or ambiguous file
/// is an error, because falling back to a default could pay fees from the wrong account.
///
/// @param directory contains `cli/config.yml` and `id.json`, both optional
record SolanaConfig(Path directory) {
  /// Matches a YAML line `key: value`, with an optional trailing comment. Groups 1, 2 and 3 capture
  /// a single-quoted, a double-quoted and an unquoted value.
  private static final Pattern SETTING_PATTERN =
      Pattern.compile(
          "\\w+\\h*:(?:\\h+(?:'([^']*)'|\"([^\"\\\\]*)\"|([^'\"#|>&*!].*?)))?(?:\\h+#.*)?");

  /// The configuration in the home directory. As for the Solana CLI, that is `HOME`, or the user's
  /// entry in `/etc/passwd` if the variable is unset or empty.
  static SolanaConfig ofCurrentUser(CommandSpec command) {
    return new SolanaConfig(
        Path.of(PathResolver.homeOf(Settings.environment(command)), ".config/solana"));
  }

  Path file() {
    return directory.resolve("cli/config.yml");
  }

  Optional<String> rpcUrl() throws UserException {
    return setting("json_rpc_url").filter(value -> !value.isEmpty());
  }

  /// Returns the WebSocket URL, or empty if it is not set and must be derived from the RPC URL.
  Optional<String> webSocketUrl() throws UserException {
    return setting("websocket_url").filter(value -> !value.isEmpty());
  }

  /// Returns the keypair file of the fee payer: `keypair_path` if it is set, otherwise `id.json`.
  ///
  /// @throws UserException if that is not an existing file, such as `usb://ledger`
  Path keypairFile() throws UserException {
    String path = setting("keypair_path").orElse(directory.resolve("id.json").toString());
    if (Files.notExists(Path.of(path))) {
      throw new UserException(
          "no fee payer: the Solana CLI's keypair %s is not an existing file; set --identity KEYPAIR"
              .formatted(Secrets.redactKeys(path)));
    }
    return Path.of(path);
  }

  private Optional<String> setting(String name) throws UserException {
    String errorPrefix = "Solana CLI configuration " + file() + ": ";
    try {
      return findValue(UserFile.SETTINGS.read(file()), name);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UserException(errorPrefix + FileFailure.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new UserException(errorPrefix + e.getMessage(), e);
    }
  }

  /// Returns the value of the key `name`, or empty if no line sets it.
  ///
  /// @throws IllegalArgumentException if the key is set in an unsupported syntax, or to two
  ///   different values
  private static Optional<String> findValue(String yaml, String name) {
    Pattern keyPattern = Pattern.compile("\\b" + name + "['\"]?\\h*[:=]");
    Optional<String> found = Optional.empty();
    for (TextLine line :
        TextLine.of(yaml).filter(each -> keyPattern.matcher(each.text()).find()).toList()) {
      Matcher matcher = SETTING_PATTERN.matcher(line.text());
      if (!line.text().startsWith(name) || !matcher.matches()) {
        throw line.invalid("expected '" + name + ": VALUE'; rewrite it with 'solana config set'");
      }
      String value =
          IntStream.rangeClosed(1, 3)
              .mapToObj(matcher::group)
              .filter(Objects::nonNull)
              .findFirst()
              .orElse("");
      if (found.isPresent() && !found.get().equals(value)) {
        throw line.invalid(name + " is set twice; remove one");
      }
      found = Optional.of(value);
    }
    return found;
  }
}
