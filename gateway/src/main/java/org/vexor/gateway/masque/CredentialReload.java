package org.vexor.gateway.masque;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.vexor.base.text.UserFile;
import org.vexor.gateway.config.FileWatcher;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.status.ConfigException;

/// Reloads a MASQUE client's certificate, CAs and HTTP credentials when their files change. An
/// unusable file leaves the previous value in place. Pipes are not watched, because they can be
/// read only once. Not thread-safe.
public final class CredentialReload {
  private static final System.Logger LOG = System.getLogger(CredentialReload.class.getName());
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final List<Source> sources = new ArrayList<>();

  @FunctionalInterface
  private interface Loader {
    /// Returns `options` with the value that the files contain now.
    ClientOptions load(ClientOptions options) throws ConfigException;
  }

  /// Create it before [ProxyAccess#options] reads the files, or a change in between is missed.
  public CredentialReload(ProxyAccess access) {
    access.ca().ifPresent(file -> watch(List.of(file), options -> withCa(options, file)));
    access
        .auth()
        .flatMap(CredentialText::file)
        .ifPresent(
            file ->
                watch(
                    List.of(file), options -> options.withCredentials(CredentialText.read(file))));
    if (access.clientCert().isPresent() && access.clientKey().isPresent()) {
      Path cert = access.clientCert().get();
      Path key = access.clientKey().get();
      watch(List.of(cert, key), options -> withIdentity(options, cert, key));
    }
  }

  private void watch(List<Path> files, Loader loader) {
    if (files.stream().allMatch(Files::isRegularFile)) {
      sources.add(new Source(files, loader));
    }
  }

  private static ClientOptions withCa(ClientOptions options, Path file) throws ConfigException {
    PeerTrust trust = PeerTrust.authorities(file);
    requireCompletePem(file);
    return options.withTls(options.tls().withTrust(trust));
  }

  private static ClientOptions withIdentity(ClientOptions options, Path cert, Path key)
      throws ConfigException {
    TlsIdentity identity = TlsIdentity.fromPem(cert, key);
    requireCompletePem(cert);
    return options.withTls(options.tls().withIdentity(identity));
  }

  /// The PEM parser skips a truncated block, so it would accept half of a chain or CA bundle.
  private static void requireCompletePem(Path file) throws ConfigException {
    String text;
    try {
      text = UserFile.decodeLeniently(UserFile.PEM.bytes(file));
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + UserFile.reason(e), e);
    }
    if (text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END")) {
      throw new ConfigException(file + " is truncated: its last PEM block has no END line");
    }
  }

  /// Polls the files on a thread of its own, until `client` is closed.
  public void start(MasqueClient client) {
    if (!sources.isEmpty()) {
      Thread.ofPlatform().daemon().name("masque-reload").start(() -> run(client));
    }
  }

  private void run(MasqueClient client) {
    while (client.status().phase() != ClientStatus.Phase.CLOSED) {
      poll(client, LOG::log);
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /// Reloads the files that have changed and then stayed the same since the previous call.
  void poll(MasqueClient client, BiConsumer<Level, String> log) {
    sources.forEach(source -> source.poll(client, log));
  }

  /// The files of one credential.
  private static final class Source {
    private final List<Path> files;
    private final FileWatcher watcher;
    private final Loader loader;

    /// The error of the last reload; empty if it succeeded.
    private String failure = "";

    private Source(List<Path> files, Loader loader) {
      this.files = files;
      this.loader = loader;
      watcher = new FileWatcher(files);
    }

    private void poll(MasqueClient client, BiConsumer<Level, String> log) {
      // A failure is retried, because the watcher does not see a change of permissions.
      if (!watcher.settled() && (failure.isEmpty() || !watcher.isStable())) {
        return;
      }
      try {
        FileWatcher.requireRegularFiles(files);
        ClientOptions options = loader.load(client.options());
        client.updateCredentials(options.tls(), options.credentials());
        failure = "";
        log.accept(
            Level.INFO,
            files.stream()
                .distinct()
                .map(Path::toString)
                .collect(Collectors.joining(" and ", "proxy credentials reloaded from ", "")));
      } catch (ConfigException | IllegalArgumentException | UncheckedIOException e) {
        String previous = failure;
        failure = String.valueOf(e.getMessage());
        if (!failure.equals(previous)) {
          log.accept(
              Level.WARNING,
              "proxy credentials not reloaded, keeping the previous ones: " + failure);
        }
      }
    }
  }
}
