package org.vexor.gateway.proxy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.runtime.status.ConfigException;

/// Reloads a running proxy's settings when a file changes, or on request. One thread calls [#poll].
public final class ProxyReload {
  private final MasqueProxy proxy;
  private final ProxyConfig initialConfig;
  private final Source source;
  private final CredentialLoader credentials;
  private final FileWatcher files;
  private final boolean requestsClientKeys;
  private Optional<Path> credentialsFile;
  private volatile boolean reloadRequested;

  /// Reads the configuration again.
  @FunctionalInterface
  public interface Source {
    ProxyConfig read() throws ConfigException;
  }

  /// @param initialConfig the configuration at start-up
  /// @param files watched for changes
  public ProxyReload(
      MasqueProxy proxy, ProxyConfig initialConfig, Source source, List<Path> files) {
    this(proxy, initialConfig, source, new FileWatcher(files), new CredentialLoader());
  }

  /// @param initialConfig the configuration at start-up
  /// @param files watched for changes
  /// @param credentials the loader that was used at start-up
  /// @deprecated misses a change since `credentials` read the files; use [ProxyService]
  @Deprecated(since = "0.3.0")
  public ProxyReload(
      MasqueProxy proxy,
      ProxyConfig initialConfig,
      Source source,
      List<Path> files,
      CredentialLoader credentials) {
    this(proxy, initialConfig, source, new FileWatcher(files), credentials);
  }

  ProxyReload(
      MasqueProxy proxy,
      ProxyConfig initialConfig,
      Source source,
      FileWatcher files,
      CredentialLoader credentials) {
    this.proxy = proxy;
    this.initialConfig = initialConfig;
    this.source = source;
    this.credentials = credentials;
    this.files = files;
    credentialsFile = initialConfig.auth();
    requestsClientKeys = proxy.settings().access().usesKeys();
  }

  /// Forces a reload at the next [#poll]. Thread-safe.
  public void requestReload() {
    reloadRequested = true;
  }

  /// Requests a reload if the configuration changed before the files were watched.
  void checkForMissedChange() {
    try {
      if (!source.read().equals(initialConfig)) {
        requestReload();
      }
    } catch (ConfigException _) {
      requestReload(); // which reports the error
    }
  }

  private static String revoked(Map<String, Integer> tunnels) {
    return tunnels.isEmpty()
        ? ""
        : tunnels.entrySet().stream()
            .map(each -> each.getKey() + " (" + each.getValue() + ")")
            .collect(Collectors.joining(", ", ", except for revoked clients: ", ""));
  }

  /// Reloads the settings if that is due.
  ///
  /// @return a message for the operator; empty if nothing changed. Invalid settings leave the old
  ///   ones in place
  public Optional<String> poll() {
    boolean changed = files.changed();
    if (!reloadRequested && !changed) {
      return Optional.empty();
    }
    reloadRequested = false;
    try {
      ProxyConfig config = source.read();
      if (!config.auth().equals(credentialsFile)) {
        credentialsFile.ifPresent(files::remove);
        credentialsFile = config.auth();
        credentialsFile.ifPresent(files::add);
      }
      ProxySettings settings = ProxySetup.settings(config, credentials);
      List<String> needRestart = new ArrayList<>(config.changesNeedingRestart(initialConfig));
      if (settings.access().usesKeys() && !requestsClientKeys) {
        needRestart.add("the first key credential in auth");
      }
      Map<String, Integer> revoked = proxy.reload(settings);
      return Optional.of(
          "settings reloaded; permitted tunnels continue"
              + revoked(revoked)
              + (needRestart.isEmpty()
                  ? ""
                  : "; restart required for: " + String.join(", ", needRestart)));
    } catch (ConfigException e) {
      return Optional.of(
          "warning: settings not reloaded, keeping the previous ones: " + e.getMessage());
    }
  }
}
