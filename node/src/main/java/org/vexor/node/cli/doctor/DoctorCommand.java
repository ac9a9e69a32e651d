package org.vexor.node.cli.doctor;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.gateway.masque.doctor.ProxyDiagnosis;
import org.vexor.gateway.masque.doctor.ProxyDoctor;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.node.cli.common.BackendOptions;
import org.vexor.node.cli.common.BuildVersion;
import org.vexor.node.cli.common.MasqueOptions;
import org.vexor.node.cli.common.NodePortOptions;
import org.vexor.node.cli.common.ProxyAccessOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.cli.run.ClusterAccessOptions;
import org.vexor.node.cli.run.ThreadOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.doctor.Diagnosis;
import org.vexor.packet.doctor.Doctor;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.FixScript;
import org.vexor.packet.doctor.State;
import org.vexor.packet.doctor.Validator;
import org.vexor.packet.probe.Surroundings;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.json.DiagnosisJson;
import org.vexor.turbine.tvu.TvuReceiver;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor doctor`: diagnoses the host, a cluster connection or a MASQUE proxy, and prints fixes.
@Command(
    name = "doctor",
    description = {
      "Check this host for AF_XDP, or its connection to a cluster or a MASQUE proxy.",
      "Example: vexor doctor --interface eth0",
      "Example: vexor doctor --cluster testnet",
      "Example: vexor doctor --proxy proxy.example:443 --auth credentials",
      "By default, checks capabilities, kernel, memory and network interfaces, prints a fix for each problem, and shows which packet backend 'vexor run' would choose. Changes nothing and needs no privileges.",
      "Accepts every option of 'vexor run', and ignores those that it does not check.",
      "With --proxy, or with the --enable-masque option of 'vexor run', checks a MASQUE proxy over each HTTP version: DNS, reachability, the handshake, the HTTP SETTINGS frame, a tunnel, a UDP echo and the path MTU.",
      "With --cluster, or --entrypoint and --rpc, joins the cluster with a temporary identity and checks entrypoints, ports, clock, RPC methods, shreds, repair and a finalization certificate. The output contains no secrets."
    },
    exitCodeList = {
      "1:AF_XDP would not be chosen, the proxy's preferred HTTP version fails or has a warning, --for finds a problem or a warning, or a cluster check fails"
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
  private static final int EXIT_PROBLEMS_FOUND = 1;

  @Mixin private BackendOptions backendOptions = new BackendOptions();

  @Mixin private NodePortOptions portOptions = new NodePortOptions();

  @Mixin private MasqueOptions masqueOptions = new MasqueOptions();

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

  /// The options that check the host against the AF_XDP requirements of a validator client, Agave
  /// or Firedancer, instead of those of Vexor.
  static final class OtherValidator {
    @Option(
        names = "--for",
        paramLabel = "VALIDATOR",
        required = true,
        description = "Check the host for the AF_XDP requirements of agave or firedancer")
    private String validator = "";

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

  @Mixin private ClusterAccessOptions clusterOptions = new ClusterAccessOptions();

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

  @Override
  public Integer call() throws UserException, InterruptedException {
    RunOnlyOptions.reportIgnored(spec);
    // A proxy is selected either by `--proxy` or by the MASQUE options of `vexor run`.
    if (proxyCheck == null && masqueOptions.isProxyOptionSet()) {
      int proxyExitCode = examineNodeProxy();
      return clusterOptions.isGiven() ? Math.max(proxyExitCode, examineCluster()) : proxyExitCode;
    }
    if (clusterOptions.isGiven()) {
      return examineCluster();
    }
    if (proxyCheck != null) {
      return examineProxy(proxyCheck.access.access(), Optional.ofNullable(proxyCheck.echoServer));
    }
    String osName = System.getProperty("os.name", "unknown");
    if (!osName.equals("Linux")) {
      throw new UserException(
          "the host check requires Linux; on " + osName + " Vexor uses the JDK's UDP sockets");
    }
    if (otherValidator != null) {
      return examineForOtherValidator(otherValidator);
    }
    Diagnosis diagnosis = new Doctor(Surroundings.here()).examine(backendSelection());
    PrintWriter out = spec.commandLine().getOut();
    if (format.json) {
      out.println(DiagnosisJson.of(diagnosis).toPrettyString());
    } else if (format.fixScript) {
      out.print(FixScript.of(diagnosis));
    } else {
      DiagnosisText.print(out, diagnosis);
    }
    out.flush();
    // The host check passes only if AF_XDP would be chosen.
    return diagnosis.isBest() ? 0 : EXIT_PROBLEMS_FOUND;
  }

  /// Checks the connection to a cluster, prints the result, and returns the exit status.
  private int examineCluster() throws UserException, InterruptedException {
    if (proxyCheck != null || otherValidator != null || format.fixScript) {
      throw new UserException(
          "a cluster check cannot be combined with --proxy, --for or --fix-script");
    }
    if (!clusterOptions.hasEntrypoints() || !clusterOptions.hasRpc()) {
      throw new UserException(
          "a cluster check needs --cluster NAME, or both --entrypoint and --rpc");
    }
    if (clusterTimeoutSeconds < 1) {
      throw new UserException(
          "--cluster-timeout " + clusterTimeoutSeconds + ": must be at least 1 s");
    }
    PrintWriter out = spec.commandLine().getOut();
    ClusterReport report = format.json ? new ClusterReport(_ -> {}) : ClusterReport.printing(out);
    clusterOptions.discoverEntrypoint();
    ClusterConfig config = clusterOptions.config();
    Endpoint tvuAddress = portOptions.tvu(config);
    var doctor =
        new ClusterDoctor(
            portOptions.withGossip(config, tvuAddress),
            tvuAddress,
            InstantSource.system(),
            System::nanoTime,
            report);
    String version;
    try {
      version = BuildVersion.version();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!format.json) {
      out.println("vexor " + version + ": cluster check");
      out.flush();
    }
    doctor.examine(Duration.ofSeconds(clusterTimeoutSeconds));
    if (format.json) {
      out.println(report.json().put("version", version).toPrettyString());
    }
    out.flush();
    return report.passed() ? 0 : 1;
  }

  /// Checks the host against the AF_XDP requirements of the validator client named by `--for`, and
  /// returns the exit status. A warning counts as a failure.
  private int examineForOtherValidator(OtherValidator validatorOptions) throws UserException {
    if (format.fixScript) {
      throw new UserException("--fix-script cannot be combined with --for");
    }
    Validator validator =
        BackendOptions.parseChoice(
            "--for", validatorOptions.validator, Validator.values(), Validator::word);
    List<Finding> findings =
        new Doctor(Surroundings.here())
            .examineFor(
                validator, backendSelection(), Optional.ofNullable(validatorOptions.executable));
    PrintWriter out = spec.commandLine().getOut();
    if (format.json) {
      out.println(DiagnosisJson.of(findings, Surroundings.here().root()).toPrettyString());
    } else {
      DiagnosisText.print(out, Surroundings.here().root(), findings);
    }
    out.flush();
    boolean passed =
        findings.stream()
            .noneMatch(
                finding -> finding.state() == State.WARN || finding.state() == State.PROBLEM);
    return passed ? 0 : EXIT_PROBLEMS_FOUND;
  }

  /// Checks the MASQUE proxy that the MASQUE options of `vexor run` select, and returns the exit
  /// status.
  private int examineNodeProxy() throws UserException, InterruptedException {
    try {
      MasqueConfig config = masqueOptions.config();
      return examineProxy(config.access(), config.echo());
    } catch (ConfigException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Checks a MASQUE proxy, prints the result, and returns the exit status. The status is 0 only if
  /// the preferred HTTP version works without warnings.
  ///
  /// @param echoServer the UDP echo server to test through the proxy, as `HOST:PORT`
  private int examineProxy(ProxyAccess access, Optional<String> echoServer)
      throws UserException, InterruptedException {
    if (format.fixScript) {
      throw new UserException("--fix-script cannot be combined with a proxy check");
    }
    ProxyDiagnosis diagnosis;
    try {
      diagnosis = ProxyDoctor.examine(access.options(), echoServer.map(UdpTarget::of));
    } catch (ConfigException | PortException | IllegalArgumentException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (format.json) {
      out.println(ProxyDiagnosisJson.of(diagnosis).toPrettyString());
    } else {
      ProxyDiagnosisText.print(out, diagnosis);
    }
    out.flush();
    return diagnosis.isOptimal() ? 0 : EXIT_PROBLEMS_FOUND;
  }

  /// Returns the packet backend settings for the TVU (the port that receives shreds), from the
  /// backend and port options. The buffers are sized for the default threading mode, because
  /// `doctor` ignores the `--threads` option of `vexor run`.
  private Selection backendSelection() throws UserException {
    try {
      return backendOptions.selection(
          portOptions.tvu(clusterOptions.config()),
          TvuReceiver.engineOptions(new ThreadOptions().threading()));
    } catch (IllegalArgumentException e) {
      throw new UserException("--tvu-bind: " + e.getMessage(), e);
    }
  }
}
