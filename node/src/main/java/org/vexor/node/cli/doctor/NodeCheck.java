package org.vexor.node.cli.doctor;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.node.cli.options.MasqueClientStarter;
import org.vexor.node.cli.options.Validation;
import org.vexor.node.cli.run.NodeNetwork;
import org.vexor.node.cli.run.ReceiveSettings;
import org.vexor.node.settings.Secrets;
import org.vexor.node.status.StatusClient;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.ParseResult;

/// Validates the configuration of a node, and checks its cluster over the node's routes.
///
/// @param run the parsed `vexor run`
record NodeCheck(ParseResult run, NodeNetwork network, ClusterReport report) {
  /// Runs the validation of `vexor config check`.
  void checkConfiguration() throws InterruptedException {
    String check = "configuration";
    try {
      Validation result = Validation.of(run, true);
      result.warnings().forEach(text -> addWarning(check, text));
      if (result.warnings().isEmpty()) {
        report.addOk(check, file().map(file -> file + " is valid").orElse("the options are valid"));
      }
    } catch (ConfigException e) {
      report.addProblem(
          check,
          Secrets.redact(String.valueOf(e.getMessage())),
          "correct it, or 'vexor run' exits with status 2");
    }
  }

  /// Adds a warning, with the fix that follows its last semicolon if it has one.
  private void addWarning(String check, String text) {
    int end = text.lastIndexOf("; ");
    if (end < 0) {
      report.addWarning(check, text, "correct or remove it");
    } else {
      report.addWarning(check, text.substring(0, end), text.substring(end + 2));
    }
  }

  /// Checks the cluster. Contacts no other host while a proxy that the node needs is unusable.
  ///
  /// @param identity for the MASQUE proxy only; gossip gets a temporary one
  void checkCluster(Duration timeout, Optional<Keypair> identity, PrintWriter messages)
      throws ConfigException, InterruptedException {
    try (MasqueClientStarter proxy = network.startProxyClient(identity, messages)) {
      var doctor =
          new ClusterDoctor(
              new ClusterSetup(
                  network.cluster(),
                  network.tvu().bind(),
                  network.ports(),
                  network.shredVersion(),
                  receiveSettings(),
                  NodeNetwork.environment(proxy)),
              InstantSource.system(),
              System::nanoTime,
              report);
      ProxyUsage usage = proxy.usage();
      Optional<ProxyUse> unusable =
          proxy
              .await()
              .filter(
                  client -> (usage.isRequired() || usage.hasBoundPorts()) && !client.isUsable());
      if (unusable.isPresent()) {
        report.addProblem(
            "proxy",
            unusable.get().node().authority() + ": " + unusable.get().node().verdict(),
            "see the proxy check; the node waits for this proxy");
        doctor.skipAll("needs the MASQUE proxy");
      } else {
        doctor.examine(timeout, file().map(StatusClient::findNode).orElseGet(OptionalLong::empty));
      }
    }
  }

  private ReceiveSettings receiveSettings() {
    try {
      return network.receiveSettings();
    } catch (ConfigException _) {
      return ReceiveSettings.DEFAULT; // The configuration check reports it.
    }
  }

  private Optional<Path> file() {
    return Optional.ofNullable(run.matchedOptionValue("--config", null));
  }
}
