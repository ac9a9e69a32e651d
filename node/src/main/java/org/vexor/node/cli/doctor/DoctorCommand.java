package org.vexor.node.cli.doctor;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.doctor.ProxyDiagnosis;
import org.vexor.gateway.masque.doctor.ProxyDoctor;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.NodePortOptions;
import org.vexor.node.cli.options.ProxyAccessOptions;
import org.vexor.node.cli.run.ClusterAccessOptions;
import org.vexor.node.cli.run.NodeNetwork;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.settings.Settings;
import org.vexor.packet.PortException;
import org.vexor.packet.doctor.Diagnosis;
import org.vexor.packet.doctor.Doctor;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.FixScript;
import org.vexor.packet.doctor.State;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.io.FileFailure;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.version.BuildInfo;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `vexor doctor`: diagnoses the host, a cluster connection or a MASQUE proxy, and prints fixes.
@Command(
    name = "doctor",
    description = {
      "Check host, proxy and cluster as the node would use them.",
      "Example: vexor doctor --config vexor.toml",
      "Example: vexor doctor --cluster testnet",
      "Example: vexor doctor --proxy proxy.example:443 --auth credentials",
      "Reads [run] and [masque] of the configuration file, and accepts every option of 'vexor run'. Changes nothing, and prints a fix for each problem and no secrets.",
      "Host: capabilities, kernel, memory, network interfaces, and the packet backend that 'vexor run' would choose.",
      "Proxy, over each HTTP version: DNS, reachability, the handshake, the HTTP SETTINGS frame, a tunnel, a UDP echo and the path MTU.",
      "Cluster, joined with a temporary identity: entrypoints, ports, clock, RPC methods, shreds, repair and a finalization certificate."
    },
    exitCodeList = {
      "1:A check finds a problem, --for or the preferred HTTP version has a warning, or AF_XDP is intended but unavailable (unless options name a cluster or proxy)"
    })
public final class DoctorCommand implements Callable<Integer> {
  private static final List<String> CLUSTER_OPTIONS = List.of("--cluster", "--entrypoint", "--rpc");
  private static final List<String> PROXY_OPTIONS =
      List.of("--proxy", "--enable-masque", "--masque-proxy-host");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "TOML configuration file of the node (default: /etc/vexor/vexor.toml, unless options name a cluster or a proxy)")
  @Nullable Path configFile;

  // These groups list the checked options of `run` in the help; their values are forwarded.
  @Mixin final BackendOptions backendOptions = new BackendOptions();
  @Mixin final NodePortOptions portOptions = new NodePortOptions();
  @Mixin final ClusterAccessOptions clusterOptions = new ClusterAccessOptions();

  /// The mutually exclusive options that select the output format. The default is text.
  static final class OutputFormat {
    @Option(names = "--json", description = "Print one JSON object")
    private boolean json;

    @Option(
        names = "--fix-script",
        description =
            "Print the fixes as a shell script to run as root; disruptive fixes are"
                + " commented out")
    private boolean fixScript;
  }

  @ArgGroup(exclusive = true)
  private OutputFormat format = new OutputFormat();

  /// Checks the value of `--for`.
  static final class ValidatorName implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      if (!name.equalsIgnoreCase("agave")) {
        throw new TypeConversionException("'" + name + "' is not supported; use agave");
      }
      return name;
    }
  }

  /// The options that check the host against Agave's AF_XDP requirements instead of Vexor's.
  static final class OtherValidator {
    @Option(
        names = "--for",
        paramLabel = "VALIDATOR",
        converter = ValidatorName.class,
        required = true,
        description = "Check the host for the AF_XDP requirements of a validator: agave")
    String validator = "";

    @Option(
        names = "--program",
        paramLabel = "FILE",
        description = "Validator executable for --for (default: found in PATH)")
    private @Nullable Path executable;
  }

  @ArgGroup(exclusive = false, heading = "%nFor another validator:%n")
  private @Nullable OtherValidator otherValidator;

  /// The options of the MASQUE proxy check.
  static final class ProxyCheck {
    @ArgGroup(exclusive = false, multiplicity = "1")
    private ProxyAccessOptions access = new ProxyAccessOptions();

    @Option(
        names = "--echo",
        paramLabel = "HOST:PORT",
        description =
            "UDP echo server to test through the proxy (default: only request a tunnel to an unassigned address)")
    private @Nullable String echoServer;
  }

  @ArgGroup(exclusive = false, heading = "%nMASQUE proxy check:%n")
  private @Nullable ProxyCheck proxyCheck;

  @Option(
      names = "--cluster-timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "Maximum time in seconds that the cluster check waits for shreds, a repair"
              + " response and a finalization certificate (default ${DEFAULT-VALUE})")
  private int clusterTimeoutSeconds;

  @Spec private CommandSpec spec;

  DoctorCommand() {}

  /// Whether the options name a cluster, a proxy or another validator to check.
  public static boolean namesSubject(ParseResult options) {
    return hasAny(options, CLUSTER_OPTIONS)
        || hasAny(options, PROXY_OPTIONS)
        || hasAny(options, List.of("--shred-version", "--for"));
  }

  private static boolean hasAny(ParseResult options, List<String> names) {
    return names.stream().anyMatch(options::hasMatchedOption);
  }

  @Override
  public Integer call() throws ConfigException, InterruptedException {
    ParseResult options = spec.commandLine().getParseResult();
    boolean namesCluster = hasAny(options, CLUSTER_OPTIONS);
    if (format.fixScript && (otherValidator != null || hasAny(options, PROXY_OPTIONS))) {
      throw new ConfigException("--fix-script cannot be combined with --for or a proxy check");
    }
    if (namesCluster && otherValidator != null) {
      throw new ConfigException("a cluster check cannot be combined with --for");
    }
    if (clusterTimeoutSeconds < 1) {
      throw new ConfigException(
          "--cluster-timeout " + clusterTimeoutSeconds + ": must be at least 1 s");
    }
    var output = new DoctorOutput(spec.commandLine().getOut(), format.json);
    if (proxyCheck != null && !isProxyOfNode(options)) {
      RunOnlyOptions.reportIgnored(spec);
      examineProxy(
          output,
          "",
          proxyCheck.access.access().options(),
          Optional.ofNullable(proxyCheck.echoServer));
      return output.finish();
    }
    ParseResult run =
        Settings.holder(spec)
            .orElseThrow()
            .resolve(RunOnlyOptions.forward(options, proxyCheck != null));
    try {
      return examine(options, run, output);
    } catch (ConfigException e) {
      throw new ConfigException(Settings.explain(run.commandSpec(), FileFailure.explain(e)), e);
    }
  }

  /// Whether `--proxy` is the option of `run`, and not that of a proxy check on its own.
  private static boolean isProxyOfNode(ParseResult options) throws ConfigException {
    boolean hasOwnOptions =
        hasAny(
            options,
            List.of(
                "--ca", "--proxy-key", "--auth", "--cert", "--key", "--http-versions", "--echo"));
    boolean namesCluster = hasAny(options, CLUSTER_OPTIONS);
    if (hasOwnOptions && namesCluster) {
      throw new ConfigException(
          "a cluster check takes the proxy options of 'vexor run', such as --masque-ca and --masque-auth");
    }
    return namesCluster
        || (!hasOwnOptions
            && options.matchedOptions().stream()
                .anyMatch(each -> each.longestName().contains("masque")));
  }

  private static boolean hasIntendedBackend(Diagnosis diagnosis, NodeNetwork node) {
    return diagnosis.isBest()
        || (diagnosis.choice().isPresent() && PacketEngines.defaultsToSockets(node.tvu()));
  }

  /// Checks what the parsed `run` would use, and returns the exit status.
  private int examine(ParseResult options, ParseResult run, DoctorOutput output)
      throws ConfigException, InterruptedException {
    NodeNetwork node = ((RunCommand) run.commandSpec().userObject()).network();
    boolean hasCluster = hasAny(run, CLUSTER_OPTIONS);
    boolean isNode =
        hasCluster
            || node.shredVersion().isPresent()
            || !Settings.of(run.commandSpec()).file().table("run").keys().isEmpty();
    if (!isNode || format.fixScript || otherValidator != null) {
      RunOnlyOptions.reportIgnored(spec);
    }
    if (otherValidator != null) {
      examineForOtherValidator(output, otherValidator, node.tvu());
      return output.finish();
    }
    if (format.fixScript) {
      Diagnosis diagnosis = hostDoctor().examine(node.tvu(), node.receiveThreads());
      output.print(out -> out.print(FixScript.of(diagnosis)));
      return hasIntendedBackend(diagnosis, node) ? 0 : 1;
    }
    MasqueConfig masque = node.masque().config();
    if (hasCluster) {
      masque.requireEnabledIfRequired();
    }
    Optional<Keypair> identity = identity(node, isNode);
    boolean namesProxy = hasAny(options, PROXY_OPTIONS);
    Optional<ClientOptions> proxy =
        namesProxy || masque.enabled()
            ? Optional.of(MasqueNode.clientOptions(masque, identity))
            : Optional.empty();
    // The host and the proxy have JSON fields of the same names. Those of the proxy are at the top
    // level only if options name it.
    if ((!isNode && proxy.isEmpty()) || (isLinux() && (isNode || !namesProxy))) {
      boolean avoidsXdp =
          node.tvu().preference() == BackendPreference.UDP
              || node.tvu().preference() == BackendPreference.IO_URING
              || (masque.enabled() && masque.hasBoundPorts());
      boolean needsXdp = !namesProxy && !hasAny(options, CLUSTER_OPTIONS) && !avoidsXdp;
      examineHost(output, namesProxy ? "host" : "", node, needsXdp);
    }
    if (proxy.isPresent()) {
      examineProxy(output, namesProxy ? "" : "masque", proxy.get(), masque.echo());
    }
    if (isNode) {
      examineNode(output, run, node, identity);
    }
    return output.finish();
  }

  /// Returns the identity with which the node authenticates to its proxy.
  private static Optional<Keypair> identity(NodeNetwork node, boolean isNode) {
    try {
      return isNode ? node.identity() : Optional.empty();
    } catch (ConfigException _) {
      return Optional.empty(); // The configuration check reports it.
    }
  }

  private static boolean isLinux() {
    return System.getProperty("os.name", "").equals("Linux");
  }

  private static Doctor hostDoctor() throws ConfigException {
    if (!isLinux()) {
      throw new ConfigException(
          "the host check requires Linux; on %s Vexor uses the JDK's UDP sockets"
              .formatted(System.getProperty("os.name", "unknown")));
    }
    return new Doctor(HostEnvironment.here());
  }

  /// Checks the host.
  ///
  /// @param needsXdp whether it passes only with AF_XDP, instead of with any backend
  private static void examineHost(
      DoctorOutput output, String field, NodeNetwork node, boolean needsXdp)
      throws ConfigException {
    Diagnosis diagnosis = hostDoctor().examine(node.tvu(), node.receiveThreads());
    output.print(out -> DiagnosisText.print(out, diagnosis));
    output.add(
        needsXdp ? hasIntendedBackend(diagnosis, node) : diagnosis.choice().isPresent(),
        diagnosis.choice().isPresent()
            ? "a node can run here, but without AF_XDP"
            : "no packet backend works",
        field,
        DiagnosisJson.of(diagnosis));
  }

  /// Checks the host against the AF_XDP requirements of the validator client named by `--for`. A
  /// warning counts as a failure.
  private static void examineForOtherValidator(
      DoctorOutput output, OtherValidator validatorOptions, Selection tvu) throws ConfigException {
    List<Finding> findings =
        hostDoctor().examineForAgave(tvu, Optional.ofNullable(validatorOptions.executable));
    output.print(out -> DiagnosisText.print(out, HostEnvironment.here().root(), findings));
    output.add(
        findings.stream()
            .noneMatch(each -> each.state() == State.WARN || each.state() == State.PROBLEM),
        "the host does not meet the validator's requirements",
        "",
        DiagnosisJson.of(findings, HostEnvironment.here().root()));
  }

  /// Checks a MASQUE proxy, which passes if the preferred HTTP version works without warnings.
  ///
  /// @param echoServer the UDP echo server to test through the proxy, as `HOST:PORT`
  private static void examineProxy(
      DoctorOutput output, String field, ClientOptions client, Optional<String> echoServer)
      throws ConfigException, InterruptedException {
    ProxyDiagnosis diagnosis;
    try {
      diagnosis = ProxyDoctor.examine(client, echoServer.map(UdpTarget::of));
    } catch (PortException | IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    output.print(out -> ProxyDiagnosisText.print(out, diagnosis));
    output.add(
        diagnosis.isOptimal(),
        "the proxy check found a problem",
        field,
        ProxyDiagnosisJson.of(diagnosis));
  }

  /// Checks the configuration of the node, and its cluster if it has one.
  private void examineNode(
      DoctorOutput output, ParseResult run, NodeNetwork node, Optional<Keypair> identity)
      throws ConfigException, InterruptedException {
    String version = BuildInfo.CURRENT.version();
    output.print(out -> out.println("vexor " + version + ": cluster check"));
    ClusterReport report =
        format.json
            ? new ClusterReport(_ -> {})
            : ClusterReport.printing(spec.commandLine().getOut());
    var check = new NodeCheck(run, node, report);
    check.checkConfiguration();
    if (hasAny(run, CLUSTER_OPTIONS)) {
      check.checkCluster(
          Duration.ofSeconds(clusterTimeoutSeconds), identity, spec.commandLine().getErr());
    }
    output.add(
        report.passed(),
        "the cluster check found a problem",
        "",
        report.json().put("version", version));
  }
}
