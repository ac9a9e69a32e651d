package org.vexor.node.settings;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.node.cli.VexorCommand;
import org.vexor.runtime.status.ConfigException;

final class ConfigReaderTest {
  private static final OptionTable PROXY =
      OptionTable.of(
          requireNonNull(VexorCommand.commandLine(Map.of(), "proxy").getSubcommands().get("proxy"))
              .getCommandSpec());

  @TempDir private Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("vexor.toml"), text);
  }

  private static ProxyConfig read(Path file) throws ConfigException {
    return Settings.of(PROXY, Optional.of(file), Map.of()).proxy();
  }

  @Test
  void readsAllKeys() throws Exception {
    ProxyConfig config =
        read(
            file(
                """
                [proxy]
                listen = "[::1]:4443"
                self_signed = "/tmp/pki"
                auth = "/etc/vexor/clients"
                allow = ["10.0.0.0/8:53"]
                deny = ["*:25"]
                transports = ["udp"]
                cores = 2
                packet_bytes = 1452
                drain_seconds = 1.5
                log_targets = true

                [proxy.limits]
                tunnels = 7
                idle_seconds = 120
                """));
    assertEquals(Optional.of("[::1]:4443"), config.listen());
    assertEquals(List.of(Rule.parse("10.0.0.0/8:53")), config.allow());
    assertEquals(List.of(Rule.parse("*:25")), config.deny());
    assertEquals(Set.of(TunnelProtocol.UDP), config.transports());
    assertEquals(2, config.cores());
    assertEquals(Duration.ofMillis(1_500), config.drain());
    assertEquals(7, config.limits().tunnels());
    assertEquals(6, config.limits().tunnelsPerClient());
    assertEquals(Duration.ofMinutes(2), config.limits().idleTimeout());
    assertEquals(ProxyLimits.DEFAULT.connections(), config.limits().connections());
  }

  /// Relative paths do not depend on the working directory.
  @Test
  void resolvesPathsAgainstTheConfigFile() throws Exception {
    ProxyConfig config = read(file("[proxy]\nself_signed = \"own\"\nauth = \"/a\"\n"));
    assertEquals(Optional.of(directory.resolve("own")), config.selfSigned());
    assertEquals(Optional.of(Path.of("/a")), config.auth());
  }

  @Test
  void usesDefaultsForMissingKeys() throws Exception {
    ProxyConfig config = read(file("[run]\nshred_version = 1\n"));
    assertEquals(ConfigKey.createDefault(ProxyConfig.class), config);
    assertEquals(ProxyLimits.DEFAULT, config.limits());
    assertEquals(Set.of(TunnelProtocol.UDP, TunnelProtocol.TCP), config.transports());
    assertEquals("vexor", config.name());
  }

  @Test
  void noBreakSpacesAreWhitespaceInTomlExceptInStrings() throws Exception {
    String text =
        """
        # a~remark, it's fine
        [proxy]~
        name~=~"a~\\"b~"
        listen = 'c~'~# "
        auth = \"""
        d"~\"""
        """
            .replace('~', '\u00a0');
    TomlTable table = TomlTable.read(file(text)).table("proxy");
    assertEquals("a\u00a0\"b\u00a0", table.text("name").orElseThrow());
    assertEquals("c\u00a0", table.text("listen").orElseThrow());
    assertEquals("d\"\u00a0", table.text("auth").orElseThrow());
  }

  @Test
  void anotherSpellingOfAPathNeedsNoRestart() throws Exception {
    ProxyConfig absolute = withOverride("self_signed", Path.of("pki").toAbsolutePath().toString());
    assertEquals(
        List.of(), ConfigKey.changesNeedingRestart(absolute, withOverride("self_signed", "pki")));
    assertEquals(
        List.of("self_signed"),
        ConfigKey.changesNeedingRestart(absolute, withOverride("self_signed", "other")));
  }

  @Test
  void refusesANegativeDurationFromAnOption() {
    var refused = assertThrows(ConfigException.class, () -> withOverride("drain_seconds", "-1"));
    assertEquals("--option is not a number of seconds", refused.getMessage());
  }

  private static ProxyConfig withOverride(String key, String value) throws ConfigException {
    return new ConfigReader(TomlTable.EMPTY)
        .override(key, List.of(value), "--option")
        .read(ProxyConfig.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [proxy]\\nlissten = "a"               | did you mean 'listen'?
          [proxy.limits]\\ntunnel = 1           | did you mean 'tunnels'?
          [proxy]\\nlisten = 5                  | proxy.listen is not a quoted string
          [proxy]\\ncores = -1                  | proxy.cores is not an integer
          [proxy]\\nallow = "10.0.0.0/8"        | proxy.allow is not an array
          [proxy]\\ncores = "-1"                | proxy.cores is not an integer
          [proxy.limits]\\ntunnels = "0"        | tunnels must be positive
          [proxy]\\nallow = [7]                 | proxy.allow is not an array
          [proxy]\\nallow = ["10.0.0.1/8"]      | bits set beyond
          [proxy]\\ntransports = ["sctp"]       | is not one of udp, tcp
          [proxy]\\nlog_targets = 1             | not true or false
          [proxy.limits]\\nidle_seconds = 5     | 120 s
          [proxy.limits]\\ntunnels = 0          | tunnels must be positive
          proxy = 3                             | write [proxy]
          [proxy                                | line 1
          """)
  void errorsNameTheFileAndKey(String text, String expected) throws Exception {
    Path file = file(text.replace("\\n", "\n"));
    var refused = assertThrows(ConfigException.class, () -> read(file));
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains(expected) && message.contains("vexor.toml"), message);
  }
}
