package org.vexor.node.cli.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.bootstrap.ContactFile;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.EffectOf;

/// The options of `gossip serve` and `spy`.
final class GossipOptionsTest {
  @TempDir private Path directory;

  @AutoClose private GossipEntrypoint entrypoint;
  private Path identityFile;
  private Pubkey identity;

  @BeforeEach
  void start() throws IOException {
    entrypoint = new GossipEntrypoint(Keypair.generate(), Map.of(), GossipListener.NONE);
    identityFile = directory.resolve("identity.json");
    identity = KeypairFile.generate(identityFile, false).publicKey();
  }

  private void assertJoinsAt(String address, RunningCommand command) {
    command.await(() -> entrypoint.contact(identity).isPresent());
    ContactInfo contact = entrypoint.contact(identity).orElseThrow();
    assertEquals(GossipEntrypoint.SHRED_VERSION, contact.shredVersion());
    assertEquals(
        address, contact.socket(SocketKey.GOSSIP).orElseThrow().address().getHostAddress());
  }

  @Test
  @EffectOf({
    "gossip serve --listen",
    "gossip serve --shred-version",
    "gossip serve --entrypoint",
    "gossip serve --identity",
    "gossip serve --contacts"
  })
  void aServerJoinsItsEntrypointAndSavesItsContacts() {
    Path contacts = directory.resolve("contacts");
    try (var server =
        RunningCommand.start(
            "gossip",
            "serve",
            "--listen=127.0.0.6:0",
            "--shred-version=" + GossipEntrypoint.SHRED_VERSION,
            "--entrypoint=" + entrypoint.address(),
            "--identity=" + identityFile,
            "--contacts=" + contacts)) {
      assertJoinsAt("127.0.0.6", server);
    }
    RunningCommand.await(contacts::toString, () -> Files.exists(contacts));
  }

  @Test
  void configCheckWarnsOfASpyIdentity() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"), "[spy]\nidentity = '%s'\n".formatted(identityFile));
    CliRun run = RunningCommand.runSuccessfully("config", "check", file.toString());
    assertTrue(run.toString().contains("spy.identity has no effect"), run::toString);
  }

  /// Contact info for `node`, which answers its pings, with Agave 9.9.`patch` as the version.
  private static CrdsValue contact(Keypair owner, int patch, GossipEntrypoint node) {
    long nowMs = System.currentTimeMillis();
    return CrdsValue.sign(
        ContactInfo.of(
            owner.publicKey(),
            nowMs,
            (nowMs + 1) * 1_000, // Later than the node's own start, so that this version prevails.
            GossipEntrypoint.SHRED_VERSION,
            new ClientVersion(9, 9, patch, 0, 0, 3),
            Map.of(SocketKey.GOSSIP, node.address())),
        GossipSigner.of(owner));
  }

  @Test
  @EffectOf({
    "spy --identity",
    "spy --gossip-bind",
    "spy --contacts",
    "spy --watch",
    "spy --filter",
    "spy --sort",
    "spy --csv"
  })
  void aSpyListsTheSavedNodesThatMatch() throws Exception {
    List<Keypair> owners =
        Stream.generate(Keypair::generate)
            .limit(2)
            .sorted(Comparator.comparing(owner -> owner.publicKey().toString()))
            .toList();
    Path contacts = directory.resolve("contacts");
    try (var first = new GossipEntrypoint(owners.getFirst(), Map.of(), GossipListener.NONE);
        var second = new GossipEntrypoint(owners.getLast(), Map.of(), GossipListener.NONE)) {
      // The newest version is listed first, which is the reverse of the default order.
      ContactFile.write(
          contacts,
          List.of(contact(owners.getFirst(), 1, first), contact(owners.getLast(), 2, second)));
      try (var spy =
          RunningCommand.start(
              "spy",
              "--entrypoint=" + entrypoint.address(),
              "--identity=" + identityFile,
              "--gossip-bind=127.0.0.6:0",
              "--contacts=" + contacts,
              "--seconds=3600",
              "--watch",
              "--filter=agave",
              "--sort=VERSION",
              "--csv")) {
        spy.awaitErr("--identity has no effect");
        spy.awaitErr("\n2 nodes");
        spy.await(
            () ->
                entrypoint.contacts().stream()
                    .anyMatch(
                        each ->
                            each.socket(SocketKey.GOSSIP)
                                .orElseThrow()
                                .address()
                                .getHostAddress()
                                .equals("127.0.0.6")));
        assertEquals(Optional.empty(), entrypoint.contact(identity));

        assertEquals(
            List.of(
                "identity",
                owners.getLast().publicKey().toString(),
                owners.getFirst().publicKey().toString()),
            spy.stop().out().lines().map(line -> line.split(",", 2)[0]).toList());
      }
    }
  }
}
