package org.vexor.localnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipNode;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.NodeFailure;

/// All validators of a localnet, and the temporary directory of their ledgers. Thread-safe.
final class Validators implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Validators.class.getName());

  private final List<Validator> all = new ArrayList<>();
  private final Path directory;

  /// Starts the nodes.
  ///
  /// @param onFailure receives any failure or logged error of a node
  /// @throws IllegalStateException if a node cannot start
  Validators(
      LocalnetContext context,
      ValidatorPorts ports,
      Validator.Launcher launcher,
      Consumer<NodeFailure> onFailure) {
    try {
      directory = Files.createTempDirectory("vexor-localnet-");
    } catch (IOException e) {
      throw new IllegalStateException(
          "cannot create the ledger directory: "
              + e
              + "; set java.io.tmpdir to a writable directory",
          e);
    }
    long startMs = context.clockMs().getAsLong();
    try {
      while (all.size() < context.options().nodes()) {
        all.add(start(context, ports, launcher, onFailure));
      }
    } catch (ConfigException e) {
      throw e.getCause() instanceof PortException cause
          ? cause
          : new IllegalStateException(
              "cannot start node " + (all.size() + 1) + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while starting the nodes", e);
    } finally {
      if (all.size() < context.options().nodes()) {
        close();
      }
    }
    seedContacts(context, startMs);
  }

  private Validator start(
      LocalnetContext context,
      ValidatorPorts ports,
      Validator.Launcher launcher,
      Consumer<NodeFailure> onFailure)
      throws ConfigException, InterruptedException {
    String name = "node-" + (all.size() + 1);
    NodeLog log =
        (level, message) -> {
          LOG.log(System.Logger.Level.DEBUG, "{0}: {1}", name, message);
          if (level == System.Logger.Level.ERROR) {
            onFailure.accept(new NodeFailure(name + ": " + message, null));
          }
        };
    var validator =
        new Validator(
            context,
            all.size(),
            ports,
            all.isEmpty() ? Optional.empty() : Optional.of(entrypoint()),
            directory.resolve(name),
            log,
            launcher);
    var _ = validator.node().context().supervisor().failure().thenAccept(onFailure);
    return validator;
  }

  /// Gives each node the others' contact infos, as a contacts file would after a restart. This
  /// saves seconds of discovery.
  private void seedContacts(LocalnetContext context, long startMs) {
    List<CrdsValue> contacts = new ArrayList<>();
    for (Cluster.Member member : context.cluster().members()) {
      GossipSigner signer = GossipSigner.of(member.identity());
      contacts.add(
          CrdsValue.sign(
              ContactInfo.of(
                  signer.publicKey(),
                  context.clockMs().getAsLong(),
                  TimeUnit.MILLISECONDS.toMicros(startMs),
                  context.cluster().shredVersion(),
                  ClientVersion.VEXOR,
                  get(member.number()).sockets()),
              signer));
    }
    for (int node = 0; node < all.size(); node++) {
      List<CrdsValue> others = new ArrayList<>(contacts);
      others.remove(node);
      GossipNode gossip = get(node).gossip();
      boolean _ =
          gossip.publish(
              _ -> {
                gossip.offer(others); // on the gossip thread
                return List.of();
              });
    }
  }

  Validator get(int node) {
    return all.get(node);
  }

  Stream<Validator> stream() {
    return all.stream();
  }

  Endpoint entrypoint() {
    return get(0).gossip().gossip();
  }

  /// Describes a validator that has not discovered another one; empty if all know each other.
  Optional<String> undiscovered() {
    for (int node = 0; node < all.size(); node++) {
      for (int peer = 0; peer < all.size(); peer++) {
        if (get(node).socket(peer, SocketKey.TVU).isEmpty()) {
          return Optional.of("node " + (node + 1) + " has not discovered node " + (peer + 1));
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    all.forEach(validator -> validator.node().close());
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot delete {0}: {1}", directory, e);
    }
  }
}
