package org.vexor.node.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// What a user has set for Solana's own tools (`solana config set`): the node and the key that
/// count where a command names none.
///
/// @param file of the settings; may not exist
/// @param settings names and values as they stand there
record SolanaConfig(Path file, Map<String, String> settings) {
  private static final String FOLDER = ".config/solana";

  /// Of the user who runs this.
  static SolanaConfig ofUser() {
    return read(Path.of(System.getProperty("user.home", "")).resolve(FOLDER));
  }

  /// @param folder with `cli/config.yml` and `id.json`, which need not be there
  static SolanaConfig read(Path folder) {
    Path file = folder.resolve("cli/config.yml");
    Map<String, String> settings = new HashMap<>();
    settings.put("keypair_path", folder.resolve("id.json").toString());
    try {
      for (String line : Files.readAllLines(file)) {
        int colon = line.indexOf(": ");
        if (colon > 0 && !line.startsWith(" ") && !line.startsWith("#")) {
          String value =
              line.substring(colon + 2)
                  .strip()
                  .replaceFirst("^('[^']*'|\"[^\"]*\"|[^'\"].*?)\\s+#.*", "$1")
                  .replaceFirst("^#.*", "")
                  .replaceAll("^['\"]|['\"]$", "");
          settings.put(line.substring(0, colon), value);
        }
      }
    } catch (IOException e) {
      // Who has no settings has the defaults of Solana's tools.
    }
    return new SolanaConfig(file, Map.copyOf(settings));
  }

  /// The node to ask; empty when nothing is set.
  Optional<String> rpc() {
    return setting("json_rpc_url");
  }

  /// Its WebSocket, where it is not besides.
  Optional<String> webSocket() {
    return setting("websocket_url");
  }

  /// The key file of who pays; empty when there is none.
  Optional<Path> key() {
    return setting("keypair_path").map(Path::of).filter(Files::isRegularFile);
  }

  private Optional<String> setting(String name) {
    return Optional.ofNullable(settings.get(name)).filter(value -> !value.isEmpty());
  }
}
