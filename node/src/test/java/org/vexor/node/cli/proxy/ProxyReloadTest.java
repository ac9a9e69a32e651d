package org.vexor.node.cli.proxy;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.text.PathResolver;
import org.vexor.gateway.config.FileWatcher;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxyReload;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.TomlTable;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;

@EnabledOnOs(OS.LINUX)
final class ProxyReloadTest {
  private static final OptionTable PROXY =
      OptionTable.of(
          requireNonNull(VexorCommand.commandLine(Map.of(), "proxy").getSubcommands().get("proxy"))
              .getCommandSpec());

  @TempDir private Path directory;
  private long changes;

  private Path write(String more) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[proxy]\nlisten = \"127.0.0.1:0\"\nself_signed = \"" + directory + "\"\n" + more);
    return Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(++changes)));
  }

  private static ProxyConfig read(Path file) throws ConfigException {
    return Settings.of(PROXY, Optional.of(file), Map.of()).proxy();
  }

  private Path writeCredentials(String name) throws Exception {
    Path file = Files.writeString(directory.resolve(name), "basic alice password" + changes);
    return Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(++changes)));
  }

  private static MasqueProxy start(ProxyConfig config) throws ConfigException {
    return MasqueProxy.start(
        ProxySetup.options(config),
        ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
        new SystemResolver(Duration.ofSeconds(1), 1),
        AccessLog.NONE);
  }

  /// Returns what one poll logs.
  private static Optional<String> logged(Consumer<NodeLog> poll) {
    var text = new StringWriter();
    poll.accept(NodeLog.to(new PrintWriter(text)));
    return Optional.of(text.toString().strip()).filter(line -> !line.isEmpty());
  }

  @Test
  void watchesTheCurrentCredentialsFileAndReportsItsDeletion() throws Exception {
    Path first = writeCredentials("first");
    Path file = write("auth = 'first'");
    try (MasqueProxy proxy = start(read(file))) {
      var reload =
          new ProxyReload(
              proxy,
              read(file),
              () -> read(file),
              new FileWatcher(List.of(file, first)),
              new CredentialLoader(Optional.empty()));
      Path second = writeCredentials("second");
      write("auth = 'second'");
      assertTrue(logged(reload::poll).orElseThrow().startsWith("settings reloaded"));
      Files.delete(first);
      assertEquals(Optional.empty(), logged(reload::poll));
      assertEquals(Optional.empty(), logged(reload::poll));
      writeCredentials("second");
      assertTrue(logged(reload::poll).orElseThrow().startsWith("settings reloaded"));

      Path replacement = writeCredentials("replacement");
      Files.setLastModifiedTime(replacement, Files.getLastModifiedTime(second));
      Files.move(replacement, second, StandardCopyOption.ATOMIC_MOVE);
      assertTrue(logged(reload::poll).orElseThrow().startsWith("settings reloaded"), "same time");

      Files.delete(second);
      assertEquals(Optional.empty(), logged(reload::poll), "an editor may be replacing it");
      assertTrue(logged(reload::poll).orElseThrow().endsWith(second + " is missing"));
      assertEquals(Optional.empty(), logged(reload::poll));
      writeCredentials("second");
      assertTrue(logged(reload::poll).orElseThrow().startsWith("settings reloaded"));
    }
  }

  @Test
  void loadsACredentialsFileThatIsCreatedAfterItWasConfigured() throws Exception {
    Path file = write("");
    try (MasqueProxy proxy = start(read(file))) {
      var reload =
          new ProxyReload(
              proxy,
              read(file),
              () -> read(file),
              new FileWatcher(List.of(file)),
              new CredentialLoader(Optional.empty()));
      write("auth = 'clients2'");
      assertTrue(logged(reload::poll).orElseThrow().startsWith("warning"));
      assertEquals(Optional.empty(), logged(reload::poll));
      writeCredentials("clients2");
      assertTrue(logged(reload::poll).orElseThrow().startsWith("settings reloaded"));
      assertEquals(Optional.empty(), logged(reload::poll));
    }
  }

  @Test
  void deletingTheCredentialsDoesNotLoadACopyNextToTheConfiguration() throws Exception {
    var paths = new PathResolver(Files.createDirectory(directory.resolve("state")), "");
    Path used = writeCredentials("state/clients");
    writeCredentials("clients");
    Path file = write("auth = 'clients'");
    ProxyReload.Source source =
        () -> new ConfigReader(TomlTable.read(file, paths)).read(ProxyConfig.class);
    try (MasqueProxy proxy = start(source.read())) {
      var reload =
          new ProxyReload(
              proxy,
              source.read(),
              source,
              new FileWatcher(List.of(file, used)),
              new CredentialLoader(Optional.empty()));
      Files.delete(used);
      assertEquals(Optional.empty(), logged(reload::poll));
      assertTrue(logged(reload::poll).orElseThrow().endsWith(used + " is missing"));
      assertEquals(Optional.empty(), logged(reload::poll));
      reload.requestReload();
      assertTrue(logged(reload::poll).isPresent());
      writeCredentials("state/clients");
      assertTrue(
          logged(reload::poll).orElseThrow().startsWith("settings reloaded"), "still watched");
    }
  }

  @Test
  void appliesReloadableSettingsAndReportsTheRest() throws Exception {
    Path file = write("");
    ProxyConfig started = read(file);
    try (MasqueProxy proxy = start(started)) {
      var reload =
          new ProxyReload(
              proxy,
              started,
              () -> read(file),
              new FileWatcher(List.of(file)),
              new CredentialLoader(Optional.empty()));
      assertEquals(Optional.empty(), logged(reload::poll));

      write("allow = [\"10.0.0.0/8\"]\n[proxy.limits]\ntunnels = 7\n");
      assertEquals(
          "settings reloaded; permitted tunnels continue", logged(reload::poll).orElseThrow());
      assertEquals(List.of(Rule.parse("10.0.0.0/8")), proxy.settings().policy().allow());
      assertEquals(7, proxy.settings().limits().tunnels());
      assertEquals(Optional.empty(), logged(reload::poll));

      write("cores = 3\nname = \"other\"\n");
      String message = logged(reload::poll).orElseThrow();
      assertTrue(message.endsWith("restart required for: cores, name"), message);

      write("ip_egress = 'nat'\n[proxy.limits]\nconnections = 9\nidle_seconds = 200\n");
      message = logged(reload::poll).orElseThrow();
      assertTrue(message.endsWith("restart required for: connections, ip_egress"), message);

      write("alow = []\n");
      assertTrue(logged(reload::poll).orElseThrow().contains("did you mean 'allow'?"));
      assertEquals(List.of(), proxy.settings().policy().allow(), "the old settings hold");

      reload.requestReload();
      assertTrue(logged(reload::poll).isPresent(), "a requested reload runs without a change");
    }
  }
}
