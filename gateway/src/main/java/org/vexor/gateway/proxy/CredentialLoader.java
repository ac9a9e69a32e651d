package org.vexor.gateway.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;

/// Loads a proxy's credentials. A pipe can be read only once, so its contents are kept across
/// reloads. Not thread-safe.
public final class CredentialLoader {
  private static final Pattern IDENTITY =
      Pattern.compile("(?i)(\\s*key\\s+\\S+\\s+)((?-i)[1-9A-HJ-NP-Za-km-z]{32,44})(\\s.*)?");

  private final Optional<StakedNodes> staked;
  private Optional<Piped> piped = Optional.empty();

  /// Whether credentials were loaded before. An empty file is an error at start-up; on a reload it
  /// revokes the last credential.
  private boolean loaded;

  /// Creates a loader that does not admit staked nodes automatically.
  ///
  /// @param staked nodes that are admitted in addition to those in the credentials file
  public CredentialLoader(Optional<StakedNodes> staked) {
    this.staked = staked;
  }

  private record Piped(Path file, List<String> lines) {}

  /// Reads the credentials.
  ///
  /// @throws ConfigException if the file is unusable, or empty at start-up
  AccessList read(ProxyConfig config) throws ConfigException {
    boolean hasClientCa = config.clientCa().isPresent();
    if (config.auth().isEmpty() && staked.isPresent()) {
      return AccessList.parse(staked.get().lines(), hasClientCa);
    }
    if (config.auth().isEmpty()) {
      return hasClientCa ? AccessList.parse(List.of(), true) : AccessList.allowAll();
    }
    Path file = config.auth().get();
    try {
      List<String> all =
          new ArrayList<>(lines(file).stream().map(CredentialLoader::withHexKey).toList());
      staked.ifPresent(nodes -> all.addAll(nodes.lines()));
      AccessList access = AccessList.parse(all, hasClientCa);
      if (access.size() == 0 && !hasClientCa && !loaded) {
        throw new ConfigException(
            file + " has no credentials: add a line such as 'basic NAME PASSWORD'");
      }
      loaded = true;
      return access;
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + ", " + e.getMessage(), e);
    }
  }

  /// Converts a base58 public key to hexadecimal.
  private static String withHexKey(String line) {
    Matcher matcher = IDENTITY.matcher(line);
    if (!matcher.matches()) {
      return line;
    }
    try {
      byte[] key = Pubkey.fromBase58(matcher.group(2)).bytes();
      String rest = matcher.group(3) == null ? "" : matcher.group(3);
      return matcher.group(1) + HexFormat.of().formatHex(key) + rest;
    } catch (IllegalArgumentException _) {
      return line; // the line parser reports the error
    }
  }

  private List<String> lines(Path file) throws ConfigException {
    if (piped.isPresent() && piped.get().file().equals(file)) {
      return piped.get().lines();
    }
    boolean isPipe = isPipe(file);
    List<String> lines = TextFile.lines(file);
    if (isPipe) {
      piped = Optional.of(new Piped(file, lines));
    }
    return lines;
  }

  private static boolean isPipe(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).isOther();
    } catch (IOException _) {
      return false; // Reading it reports the error, unless the file has appeared by then.
    }
  }
}
