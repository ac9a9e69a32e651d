package org.vexor.node.cli.proxy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.TomlTable;
import org.vexor.testkit.ProxyFiles;

/// Starts MASQUE proxies in the test's own process, from a generated configuration file.
public final class LocalProxy {
  private LocalProxy() {}

  /// Starts a proxy on 127.0.0.1 that allows loopback targets.
  ///
  /// @param directory receives the configuration and certificates; [ProxyFiles#caCertificate]
  ///   locates the CA certificate that clients must trust
  /// @param port 0 for an ephemeral port
  /// @param extraConfig additional TOML lines for the `[proxy]` table
  public static MasqueProxy start(Path directory, int port, String extraConfig) throws Exception {
    return start(directory, "127.0.0.1:" + port, "[\"127.0.0.0/8\"]", extraConfig);
  }

  /// Starts a proxy that requires the credentials `tester:secret`, on an ephemeral port of the IP
  /// address `address`.
  ///
  /// @param allowedTargets the networks that clients may reach, as a TOML array
  public static MasqueProxy startWithAuthentication(
      Path directory, String address, String allowedTargets) throws Exception {
    Path clients = Files.writeString(directory.resolve("clients"), "basic tester secret\n");
    return start(directory, address + ":0", allowedTargets, "auth = \"" + clients + "\"");
  }

  private static MasqueProxy start(
      Path directory, String listen, String allowedTargets, String extraConfig) throws Exception {
    Path file = ProxyFiles.write(directory, listen, allowedTargets, extraConfig);
    ProxyConfig config = new ConfigReader(TomlTable.read(file)).read(ProxyConfig.class);
    return MasqueProxy.start(
        ProxySetup.options(config),
        ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
        new SystemResolver(Duration.ofSeconds(5), /* maxConcurrent= */ 8),
        AccessLog.NONE);
  }
}
