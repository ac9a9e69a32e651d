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

/// Gives a running proxy other settings when one of its files changed, or when asked to. One thread
/// calls [#look]; [#ask] is for any.
public final class ProxyReload {
  private final MasqueProxy proxy;
  private final ProxyConfig started;
  private final Source source;
  private final ClientList clients;
  private final FileTimes files;
  private final boolean askedForKeys;
  private volatile boolean asked;

  /// Reads command line and files again.
  @FunctionalInterface
  public interface Source {
    ProxyConfig read() throws ConfigException;
  }

  /// @param started what the proxy was started with
  /// @param files whose changes count
  public ProxyReload(MasqueProxy proxy, ProxyConfig started, Source source, List<Path> files) {
    this(proxy, started, source, files, new ClientList());
  }

  /// @param started what the proxy was started with
  /// @param files whose changes count
  /// @param clients with which it was started
  public ProxyReload(
      MasqueProxy proxy, ProxyConfig started, Source source, List<Path> files, ClientList clients) {
    this.proxy = proxy;
    this.started = started;
    this.source = source;
    this.clients = clients;
    this.files = new FileTimes(files);
    askedForKeys = proxy.settings().access().usesKeys();
  }

  /// Reloads at the next look.
  public void ask() {
    asked = true;
  }

  private static String revoked(Map<String, Integer> tunnels) {
    return tunnels.isEmpty()
        ? ""
        : tunnels.entrySet().stream()
            .map(each -> each.getKey() + " (" + each.getValue() + ")")
            .collect(Collectors.joining(", ", ", except for revoked clients: ", ""));
  }

  /// Reloads if there is reason to.
  ///
  /// @return what came of it, for people; empty when nothing changed. Settings that cannot be used
  ///   leave the old ones in place
  public Optional<String> look() {
    boolean changed = files.changed();
    if (!asked && !changed) {
      return Optional.empty();
    }
    asked = false;
    try {
      ProxyConfig config = source.read();
      ProxySettings settings = ProxySetup.settings(config, clients);
      List<String> fixed = new ArrayList<>(config.fixedChanges(started));
      if (settings.access().usesKeys() && !askedForKeys) {
        fixed.add("the first key credential in auth");
      }
      Map<String, Integer> revoked = proxy.change(settings);
      return Optional.of(
          "settings reloaded; permitted tunnels continue"
              + revoked(revoked)
              + (fixed.isEmpty() ? "" : "; restart required for: " + String.join(", ", fixed)));
    } catch (ConfigException e) {
      return Optional.of(
          "warning: settings not reloaded, keeping the previous ones: " + e.getMessage());
    }
  }
}
