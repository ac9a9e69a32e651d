package org.vexor.node.cli.options;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.base.text.TextLine;
import org.vexor.base.text.UserFile;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.Secret;
import org.vexor.node.settings.SecretFile;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import picocli.CommandLine.Option;

/// The options for reporting a command's status and metrics to an aggregator (`vexor aggregate`).
public final class ReportOptions implements OptionEffects.Conditional {
  @Option(
      names = "--report-to",
      paramLabel = "URL",
      description =
          "URL of an aggregator ('vexor aggregate') to send status and metrics to, over an outbound WebSocket")
  private @Nullable String aggregatorUrl;

  @Option(
      names = "--report-as",
      paramLabel = "NAME",
      description = "Name of this node at the aggregator (default: the host name)")
  private @Nullable String configuredNodeName;

  @Secret
  @Option(
      names = "--report-token",
      paramLabel = "FILE",
      description = "File with the aggregator's bearer token")
  private @Nullable Path tokenFile;

  @Option(
      names = "--report-proxy",
      paramLabel = "[NAME:PASSWORD@]HOST:PORT",
      description =
          "HTTP proxy (CONNECT) for the connection to the aggregator; overrides the HTTPS_PROXY environment variable")
  private @Nullable String httpProxyAddress;

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(
        aggregatorUrl != null,
        "without --report-to",
        "--report-as",
        "--report-token",
        "--report-proxy");
  }

  /// Starts reporting if `--report-to` is set. The caller closes the returned [Uplink], the
  /// WebSocket client that sends the reports.
  Optional<Uplink> start(MonitoringSources sources, PrintWriter messages) throws ConfigException {
    return aggregator()
        .map(
            destination ->
                Uplink.start(destination, sources, ProcessLog.of(messages).named("report")));
  }

  /// Returns the aggregator to report to, or empty if `--report-to` is not set.
  Optional<Uplink.Destination> aggregator() throws ConfigException {
    if (aggregatorUrl == null) {
      return Optional.empty();
    }
    return Optional.of(
        new Uplink.Destination(
            parseUrl(aggregatorUrl),
            validatedName(),
            readToken("--report-token", tokenFile),
            httpProxyAddress == null
                ? Optional.empty()
                : Optional.of(parseHttpProxy(httpProxyAddress))));
  }

  /// The errors do not quote `text`, because it may contain credentials.
  private static URI parseUrl(String text) throws ConfigException {
    if (!text.matches("https?://[^/\\s]+/?.*")) {
      throw new ConfigException("--report-to: expected http://HOST:PORT or https://HOST:PORT");
    }
    try {
      var url = new URI(text);
      if (url.getHost() == null) {
        throw new ConfigException("--report-to " + Target.describeInvalidHost(url));
      }
      return url;
    } catch (URISyntaxException e) {
      throw new ConfigException("--report-to is not a valid URL: " + e.getReason());
    }
  }

  private String validatedName() throws ConfigException {
    String nodeName = configuredNodeName == null ? hostName() : configuredNodeName;
    return ConfigException.parse(
        "--report-as '" + nodeName + "'", () -> NodeRegistry.requireValidName(nodeName));
  }

  /// Returns the host name. It is read from the kernel if possible, because the JDK's lookup fails
  /// if the name does not resolve.
  public static String hostName() throws ConfigException {
    Path hostnameFile = Path.of("/proc/sys/kernel/hostname");
    try {
      return Files.isReadable(hostnameFile)
          ? UserFile.SECRET.read(hostnameFile).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      throw new ConfigException(
          "cannot determine the host name: " + e.getMessage() + "; set --report-as NAME", e);
    }
  }

  private static HttpProxy parseHttpProxy(String text) throws ConfigException {
    try {
      // A stored vexor.toml may have this scheme. Ignoring it is harmless unless that exposes a
      // password.
      return HttpProxy.parse(text.contains("@") ? text : text.replaceFirst("^https://", ""));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--report-proxy " + e.getMessage(), e);
    }
  }

  /// Reads the token in `file`. Returns empty if `file` is null.
  ///
  /// @param option the name of the option that specifies the file, for the error message
  public static Optional<String> readToken(String option, @Nullable Path file)
      throws ConfigException {
    if (file == null) {
      return Optional.empty();
    }
    if (SecretFile.mayBeInline(file.toString(), file)) {
      throw new ConfigException(option + ": " + SecretFile.FILE_EXPECTED);
    }
    try {
      return Optional.of(TextLine.secret(UserFile.SECRET.read(file)));
    } catch (IOException e) {
      throw new ConfigException(option + " " + file + ": " + UserFile.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(option + " " + file + ": " + e.getMessage(), e);
    }
  }
}
