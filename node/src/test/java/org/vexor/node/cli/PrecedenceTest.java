package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine;

/// Tests that the command line overrides the environment, and that the environment overrides the
/// configuration file, for the tables `[proxy]` (MASQUE server) and `[masque]` (MASQUE client).
final class PrecedenceTest {
  @TempDir private Path directory;

  /// Writes `vexor.toml` and returns its path. Each `;` in `text` becomes a line break.
  private Path writeConfig(String text) throws IOException {
    return Files.writeString(directory.resolve("vexor.toml"), text.replace(";", "\n"));
  }

  /// Parses a command without running it, and returns the settings that result from the file, the
  /// environment and the command line.
  ///
  /// @param toml the content of the configuration file, with `;` in place of each line break
  private Settings settings(String toml, Map<String, String> environment, String command)
      throws Exception {
    var arguments = new ArrayList<>(List.of(command.split(" ", -1)));
    arguments.add("--config=" + writeConfig(toml));
    var err = new StringWriter();
    CommandLine commandLine =
        VexorCommand.commandLine(environment, arguments.getFirst())
            .setErr(new PrintWriter(err, true))
            .setExecutionStrategy(_ -> 0);
    if (commandLine.execute(arguments.toArray(String[]::new)) != 0) {
      throw new ConfigException(err.toString());
    }
    return Settings.of(commandLine.getParseResult().subcommand().commandSpec());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --listen=h:1                  | listen='h:1'              | listen='h:2'
          --cert=/a                     | cert='/a'                 | cert='/b'
          --key=/a                      | key='/a'                  | key='/b'
          --self-signed=/a              | self_signed='/a'          | self_signed='/b'
          --auth=/a                     | auth='/a'                 | auth='/b'
          --client-ca=/a                | client_ca='/a'            | client_ca='/b'
          --cert-name=a --cert-name=b        | names=['a','b']           | names=['c']
          --allow=10.0.0.0/8            | allow=['10.0.0.0/8']      | allow=['*:1']
          --deny=*:1 --deny=*:2         | deny=['*:1','*:2']        | deny=['*:3']
          --udp                         | transports=['udp']        | transports=['tcp']
          --tcp --udp                   | transports=['udp','tcp']  | transports=[]
          --cores=2                     | cores=2                   | cores=3
          --backend=auto                | backend='auto'            | backend='io_uring'
          --interface=a                 | interface='a'             | interface='b'
          --access-log=-                | access_log='-'            | access_log='b'
          --log-targets                 | log_targets=true          | log_targets=false
          --ip-pool=10.1.0.0/24         | ip_pool=['10.1.0.0/24']   | ip_pool=['10.2.0.0/24']
          --ip-route=10.1.0.0/24        | ip_routes=['10.1.0.0/24'] | ip_routes=['10.2.0.0/24']
          --ip-egress=nat               | ip_egress='nat'           | ip_egress='none'
          --ip-addresses-per-client=3   | ip_addresses_per_client=3 | ip_addresses_per_client=4
          """)
  void eachProxyOptionOverridesItsKey(
      String option, String equivalentSetting, String overriddenSetting) throws Exception {
    assertEquals(
        settings("[proxy];" + equivalentSetting, Map.of(), "proxy").proxy(),
        settings("[proxy];" + overriddenSetting, Map.of(), "proxy " + option).proxy());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --enable-masque       | enabled=true   | enabled=false
          --proxy=a:1           | enabled=true;proxy_host='https://a:1';policy='require' | proxy_host='b';proxy_port=2
          --proxy=https://a     | enabled=true;proxy_host='https://a';policy='race' | enabled=false;proxy_port=2;policy='race'
          --masque-proxy-host=a | proxy_host='a' | proxy_host='b'
          --masque-proxy-port=1 | proxy_port=1   | proxy_port=2
          --masque-ca=/a        | ca='/a'        | ca='/b'
          --masque-proxy-key=00 | proxy_key='00' | proxy_key='11'
          --masque-auth=a:b     | auth='a:b'     | auth='c:d'
          --masque-policy=race  | policy='race'  | policy='require'
          --masque-bind         | bind=true      | bind=false
          --masque-echo=a:1     | echo='a:1'     | echo='b:1'
          """)
  void eachMasqueOptionOverridesItsKey(
      String option, String equivalentSetting, String overriddenSetting) throws Exception {
    MasqueConfig expected = settings("[masque];" + equivalentSetting, Map.of(), "run").masque();
    MasqueConfig actual =
        settings("[masque];" + overriddenSetting, Map.of(), "run " + option).masque();
    assertEquals(expected, actual);
  }

  @Test
  void theEnvironmentOverridesTheFileButNotTheCommandLine() throws Exception {
    String toml = "[proxy];cores=2;[masque];proxy_port=2";
    var environment = Map.of("VEXOR_PROXY_CORES", "3", "VEXOR_MASQUE_PROXY_PORT", "3");
    assertEquals(3, settings(toml, environment, "proxy").proxy().cores());
    assertEquals(4, settings(toml, environment, "proxy --cores 4").proxy().cores());
    assertEquals(3, settings(toml, environment, "run").masque().port());
    assertEquals(4, settings(toml, environment, "run --masque-proxy-port 4").masque().port());
  }

  @Test
  void aVariableCanTurnAFlagOff() throws Exception {
    String toml = "[proxy];log_targets=true;[masque];enabled=true";
    var environment = Map.of("VEXOR_PROXY_LOG_TARGETS", "false", "VEXOR_MASQUE_ENABLED", "false");
    assertFalse(settings(toml, environment, "proxy").proxy().logTargets());
    assertFalse(settings(toml, environment, "run").masque().enabled());
  }

  @Test
  void certNameAndTcpKeysOverrideNamesAndTransports() throws Exception {
    String toml = "[proxy];name='n';names=['a'];cert_name=['b'];transports=['udp'];tcp=true";
    ProxyConfig config = settings(toml, Map.of(), "proxy").proxy();
    // The key `name` is the proxy's own name, which is unrelated to the certificate names.
    assertEquals("n", config.name());
    assertEquals(List.of("b"), config.names());
    assertEquals(Set.of(TunnelProtocol.TCP), config.transports());
  }

  @Test
  void onlyPathsFromTheFileAreRelativeToItsDirectory() throws Exception {
    ProxyConfig config = settings("[proxy];cert='c'", Map.of(), "proxy --key k").proxy();
    assertEquals(Optional.of(directory.resolve("c")), config.cert());
    assertEquals(Optional.of(Path.of("k")), config.key());
  }

  @Test
  void aReloadKeepsThePrecedence() throws Exception {
    Settings initialSettings =
        settings(
            "[proxy];deny=['*:1'];log_targets=true",
            Map.of("VEXOR_PROXY_ALLOW", "10.0.0.0/8"),
            "proxy --cores 2");
    writeConfig("[proxy];deny=['*:2'];allow=[];cores=3");
    ProxyConfig reloaded = initialSettings.reload().proxy();
    assertEquals(List.of(Rule.parse("*:2")), reloaded.deny());
    assertFalse(reloaded.logTargets());
    assertEquals(List.of(Rule.parse("10.0.0.0/8")), reloaded.allow());
    assertEquals(2, reloaded.cores());

    Files.delete(writeConfig(""));
    assertThrows(ConfigException.class, initialSettings::reload);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          proxy           | [proxi];deny=['*:25'] | proxi is not a known key; did you mean 'proxy'?
          proxy           | [Proxy];deny=['*:25'] | Proxy is not a known key; did you mean 'proxy'?
          proxy           | [masqe];enabled=true  | masqe is not a known key; did you mean 'masque'?
          proxy           | deny=['*:25']         | key deny is outside a table; add [proxy] above it
          proxy           | lissten='a'           | key lissten is outside a table; add [proxy] above it
          proxy           | [limits];tunnels=1    | unknown table [limits]; write [proxy.limits]
          proxy           | [proxy];deny=['x']    | vexor.toml: proxy.deny: 'x'
          proxy --deny=x  | [proxy];deny=['*:25'] | --deny: 'x'
          """)
  void errorsNameTheirSource(String command, String toml, String expected) {
    var error =
        assertThrows(ConfigException.class, () -> settings(toml, Map.of(), command).proxy());
    assertTrue(String.valueOf(error.getMessage()).contains(expected), error.getMessage());
  }
}
