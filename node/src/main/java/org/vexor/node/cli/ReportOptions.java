package org.vexor.node.cli;

import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.aggregate.Uplink;
import org.vexor.node.config.TextFile;
import org.vexor.node.page.Watched;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// To whom a program reports, if to anybody.
final class ReportOptions {
  @Option(
      names = "--report-to",
      paramLabel = "URL",
      description =
          "report all that the page shows to a 'vexor aggregate' there, by one connection outwards")
  private @Nullable String url;

  @Option(
      names = "--report-as",
      paramLabel = "NAME",
      description = "by which name (default: that of this host)")
  private @Nullable String name;

  @Option(
      names = "--report-token",
      paramLabel = "FILE",
      description = "a file with the word that the aggregator wants")
  private @Nullable Path token;

  @Option(
      names = "--report-proxy",
      paramLabel = "HOST:PORT",
      description = "the HTTP proxy on the way there, which has to allow CONNECT")
  private @Nullable String proxy;

  /// Begins to report, if asked to.
  StatusOptions.Served start(Watched program, PrintWriter messages) throws UserException {
    if (url == null) {
      return () -> {};
    }
    if (!url.matches("https?://[^/\\s]+/?.*")) {
      throw new UserException("--report-to " + url + " is no address of the form http://HOST:PORT");
    }
    try {
      Uplink uplink =
          Uplink.start(
              new Uplink.To(
                  URI.create(url),
                  name == null ? InetAddress.getLocalHost().getHostName() : name,
                  secret("--report-token", token),
                  Optional.ofNullable(proxy).map(ReportOptions::address)),
              program,
              line -> {
                messages.println(line);
                messages.flush();
              });
      return uplink::close;
    } catch (UnknownHostException | IllegalArgumentException e) {
      throw new UserException("--report-to " + url + ": " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress address(String text) {
    URI proxy = URI.create("http://" + text.replaceFirst("^https?://", "").replaceFirst("/$", ""));
    if (proxy.getHost() == null || proxy.getPort() < 0 || proxy.getUserInfo() != null) {
      throw new IllegalArgumentException("--report-proxy takes HOST:PORT, without a password");
    }
    return new InetSocketAddress(proxy.getHost(), proxy.getPort());
  }

  /// The word in a file.
  static Optional<String> secret(String option, @Nullable Path file) throws UserException {
    if (file == null) {
      return Optional.empty();
    }
    try {
      String word = TextFile.read(file).strip();
      if (word.isEmpty() || word.contains("\n")) {
        throw new UserException(option + " " + file + " has to hold one word");
      }
      return Optional.of(word);
    } catch (ConfigException e) {
      throw new UserException(option + " " + e.getMessage(), e);
    }
  }
}
