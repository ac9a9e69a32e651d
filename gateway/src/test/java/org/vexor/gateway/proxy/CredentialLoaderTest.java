package org.vexor.gateway.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.proxy.access.AccessDecision;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.PeerIdentity;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;

final class CredentialLoaderTest {
  @TempDir private Path directory;

  private static AccessDecision authenticate(AccessList access, Keypair node) {
    Ed25519Key key = Ed25519Key.of(node.publicKey().bytes());
    TlsIdentity identity = TlsIdentity.solana(node.privateKey(), key);
    return access.authenticate(FieldLines.EMPTY, new PeerIdentity(identity.certificates()));
  }

  @Test
  void admitsNodesByIdentityOrStake() throws Exception {
    Keypair listed = Keypair.generate();
    Keypair rich = Keypair.generate();
    Keypair poor = Keypair.generate();
    Path auth = directory.resolve("clients");
    Files.writeString(auth, "key  friend\t" + listed.publicKey() + "  # a comment\nbasic a b\n");
    Path stakes = directory.resolve("stakes");
    Files.writeString(
        stakes, rich.publicKey() + " 5000000000\n" + poor.publicKey() + " 4999999999\n");
    Path toml = directory.resolve("vexor.toml");
    Files.writeString(toml, "[proxy]\nauth = \"clients\"\n");
    StakedNodes staked = StakedNodes.of(stakes.toString(), 5_000_000_000L);
    AccessList access = new CredentialLoader(Optional.of(staked)).read(ProxyConfigs.read(toml));
    assertEquals(new AccessDecision.Granted("friend"), authenticate(access, listed));
    assertEquals(
        new AccessDecision.Granted(rich.publicKey().toString()), authenticate(access, rich));
    assertEquals(new AccessDecision.Missing(), authenticate(access, poor));
    AccessList stakeOnly =
        new CredentialLoader(Optional.of(staked)).read(ConfigKey.createDefault(ProxyConfig.class));
    assertEquals(new AccessDecision.Missing(), authenticate(stakeOnly, listed));
  }

  @Test
  void anEmptyFileIsAnErrorOnlyAtStartUp() throws Exception {
    Path auth = Files.writeString(directory.resolve("clients"), "basic a b");
    ProxyConfig config =
        ProxyConfigs.read(
            Files.writeString(directory.resolve("vexor.toml"), "[proxy]\nauth = 'clients'"));
    var clients = new CredentialLoader(Optional.empty());
    assertEquals(1, clients.read(config).size());
    Files.writeString(auth, "");
    assertEquals(0, clients.read(config).size());
    assertFalse(clients.read(config).isOpen());
    assertThrows(ConfigException.class, () -> new CredentialLoader(Optional.empty()).read(config));
  }

  @Test
  void aFailedStakeQueryHidesTheApiKey() throws Exception {
    try (var refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String url = "http://127.0.0.1:" + refusing.getLocalPort() + "/?api-key=hunter2";
      assertFalse(
          assertThrows(ConfigException.class, () -> StakedNodes.of(url, 1))
              .toString()
              .contains("hunter2"));
    }
  }
}
