package org.vexor.serve.stream.access;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.vexor.base.text.UserFile;
import org.vexor.serve.stream.access.AccessControl.Client;

/// The valid tokens of stream clients. Thread-safe.
final class Tokens {
  private final Optional<Path> tokenFile;
  private final StreamLimits limits;
  private volatile Map<String, Client> clientsByDigest = Map.of();

  /// @param tokenFile empty to disable authentication
  /// @param limits the defaults for each token
  Tokens(Optional<Path> tokenFile, StreamLimits limits) throws IOException {
    this.tokenFile = tokenFile;
    this.limits = limits;
    reload();
    // A file without tokens is an error only at start-up. On a reload, it revokes all tokens.
    if (tokenFile.isPresent() && clientsByDigest.isEmpty()) {
      throw new IOException(
          "--stream-tokens " + tokenFile.get() + " has no tokens: add a line 'NAME TOKEN'");
    }
  }

  void reload() throws IOException {
    if (tokenFile.isPresent()) {
      try {
        clientsByDigest = TokenFile.parse(UserFile.SETTINGS.read(tokenFile.get()), limits);
      } catch (IllegalArgumentException e) {
        throw new IOException("--stream-tokens " + tokenFile.get() + ": " + e.getMessage(), e);
      } catch (IOException e) {
        throw new IOException("--stream-tokens " + tokenFile.get() + ": " + UserFile.reason(e), e);
      }
    }
  }

  boolean areRequired() {
    return tokenFile.isPresent();
  }

  /// Returns the client with this token; an anonymous one if no token is required.
  Optional<Client> find(Optional<String> token) {
    return areRequired()
        ? token.map(TokenFile::digest).map(clientsByDigest::get)
        : Optional.of(new Client("", "", limits));
  }

  boolean isRevoked(Client client) {
    return areRequired() && !clientsByDigest.containsKey(client.tokenDigest());
  }
}
