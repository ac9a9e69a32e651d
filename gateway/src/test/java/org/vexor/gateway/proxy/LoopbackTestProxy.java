package org.vexor.gateway.proxy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.testkit.ProxyFiles;

/// Starts in-process proxies from a generated configuration file.
public final class LoopbackTestProxy {
  private LoopbackTestProxy() {}

  /// Starts a proxy on 127.0.0.1 that allows loopback targets.
  ///
  /// @param directory receives the configuration and certificates; see [ProxyFiles#caCertificate]
  /// @param port 0 for an ephemeral port
  /// @param extraConfig additional configuration lines
  public static MasqueProxy start(Path directory, int port, String extraConfig) throws Exception {
    return start(directory, port, extraConfig, Optional.empty());
  }

  /// Starts a proxy that can also serve bound UDP.
  public static MasqueProxy start(
      Path directory, int port, String extraConfig, Optional<BindService> boundUdp)
      throws Exception {
    Path file = ProxyFiles.write(directory, "127.0.0.1:" + port, "[\"127.0.0.0/8\"]", extraConfig);
    ProxyConfig config = ProxyConfigs.read(file);
    return MasqueProxy.start(
        ProxySetup.options(config),
        ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
        new SystemResolver(Duration.ofSeconds(5), 8),
        AccessLog.NONE,
        Optional.empty(),
        boundUdp);
  }
}
