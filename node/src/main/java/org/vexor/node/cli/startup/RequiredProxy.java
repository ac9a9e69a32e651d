package org.vexor.node.cli.startup;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.vexor.base.net.Target;
import org.vexor.gateway.ip.IpConfig;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.TomlTable;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// Refuses a command whose traffic would bypass `--upstream`, or a proxy that the MASQUE policy
/// requires. A command that is not listed here is refused.
public final class RequiredProxy {
  /// Commands that open no connection, or connect only to the proxy that they are given. `doctor`
  /// reports the result of this check for `run`.
  private static final Pattern EXEMPT =
      Pattern.compile(
          "status|ledger\\..*|shreds.decode|aggregate|tpu.serve|perf.receive|tunnel\\..*|doctor");

  /// Commands that send through the MASQUE proxy.
  private static final Pattern PROXIED = Pattern.compile("run|send|transfer|tpu.send|vote.send");

  private static final String POLICY_VARIABLE = "VEXOR_MASQUE_POLICY";

  private RequiredProxy() {}

  /// Checks a command that is about to run. If its proxy is required, outbound TCP fails until the
  /// command has started its MASQUE client.
  public static void enforce(CommandSpec command) throws ConfigException {
    check(command);
    if (PROXIED.matcher(name(command)).matches() && isRequired(command)) {
      OutboundRouter.installed()
          .ifPresent(
              router ->
                  router.useTunnel(
                      CompletableFuture.failedFuture(new IllegalStateException()), true));
    }
  }

  /// Checks a parsed command, without side effects.
  public static void check(CommandSpec command) throws ConfigException {
    if (!OptionTable.hasTable(command) || EXEMPT.matcher(name(command)).matches()) {
      return;
    }
    Optional<String> bypass = findBypass(command);
    if (bypass.isPresent() && !values(command, "--upstream").isEmpty()) {
      throw new ConfigException(bypass.get() + " would bypass --upstream; remove one of them");
    }
    if (bypass.isPresent() && isRequired(command)) {
      throw error(command, bypass.get(), bypass.get().startsWith("--") ? "remove it, or " : "");
    }
  }

  /// Returns the refusal of something that would bypass a required proxy.
  ///
  /// @param alternative a fix other than changing the policy, followed by ", or "; may be empty
  public static ConfigException error(CommandSpec command, String cause, String alternative) {
    return new ConfigException(
        "%s would bypass the proxy, which the MASQUE policy 'require' forbids; %sallow direct traffic with %s"
            .formatted(
                cause,
                alternative,
                command.findOption("--masque-policy") == null
                    ? POLICY_VARIABLE + "=direct"
                    : "--masque-policy direct"));
  }

  /// Returns the option or the command that would send directly to another host.
  private static Optional<String> findBypass(CommandSpec command) throws ConfigException {
    String name = name(command);
    boolean isProxied = PROXIED.matcher(name).matches();
    // Only `run` tunnels its gossip, whose peers may be remote even if the entrypoint is not.
    if (isProxied && !name.equals("run") && !values(command, "--entrypoint").isEmpty()) {
      return Optional.of("--entrypoint");
    }
    boolean usesHttpProxy = !values(command, "--report-proxy").isEmpty();
    for (String option :
        List.of("--forward", usesHttpProxy || isProxied ? "--report-proxy" : "--report-to")) {
      if (!isLoopback(values(command, option))) {
        return Optional.of(option + " to another host");
      }
    }
    if (name.equals("proxy") && !values(command, "--upstream").isEmpty()) {
      return findUpstreamBypass(command);
    }
    boolean isAllowed =
        switch (name) {
          case "localnet" -> true;
          case "stream", "perf.send" ->
              isLoopback(command.positionalParameters().getFirst().stringValues());
          case "shreds.replay" -> isLoopback(values(command, "--to"));
          default -> isProxied;
        };
    return isAllowed ? Optional.empty() : Optional.of("'" + command.qualifiedName() + "'");
  }

  private static Optional<String> findUpstreamBypass(CommandSpec proxy) throws ConfigException {
    IpConfig ip = Settings.of(proxy).proxy().ip();
    if (!ip.pool().isEmpty() && ip.hasEgress()) {
      return Optional.of("--ip-pool");
    }
    if (!values(proxy, "--bound-udp").isEmpty()) {
      return Optional.of("--bound-udp");
    }
    return isLoopback(
            values(proxy, "--stakes").stream().filter(each -> each.contains("://")).toList())
        ? Optional.empty()
        : Optional.of("--stakes with the URL of another host");
  }

  private static boolean isRequired(CommandSpec command) throws ConfigException {
    // Settings reads this variable only for a command that has the option.
    String policy = Settings.environment(command).get(POLICY_VARIABLE);
    return (policy == null || command.findOption("--masque-policy") != null)
        ? Settings.of(command).masque().isRequired()
        : new ConfigReader(TomlTable.EMPTY)
            .override("policy", List.of(policy), POLICY_VARIABLE)
            .read(MasqueConfig.class)
            .isRequired();
  }

  /// Whether each URL or `HOST:PORT` names this host. Does not resolve names.
  private static boolean isLoopback(List<String> addresses) {
    return addresses.stream()
        .map(each -> each.replaceFirst("^(\\w+://)?([^/?#]*@)?([^/?#]*).*", "$3"))
        .allMatch(Target::isLoopbackAuthority);
  }

  private static List<String> values(CommandSpec command, String option) {
    ArgSpec spec = command.findOption(option);
    return spec == null ? List.of() : spec.stringValues();
  }

  private static String name(CommandSpec command) {
    return OptionTable.of(command).name();
  }
}
