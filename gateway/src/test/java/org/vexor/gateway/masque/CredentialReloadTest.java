package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.proxy.LoopbackTestProxy;
import org.vexor.gateway.tunnel.TunnelEvents;
import org.vexor.gateway.tunnel.TunnelRunner;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.runtime.health.Problem;
import org.vexor.testkit.Await;
import org.vexor.testkit.ProxyFiles;

@SuppressWarnings("NullAway.Init") // each test starts its own client
final class CredentialReloadTest {
  @TempDir private Path directory;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<String> messages = new ArrayList<>();
  private Path ca;
  private Path auth;
  private Path cert;
  private Path key;
  private CredentialReload reload;
  private ProxyClient proxyClient;
  private MasqueClient client;

  @BeforeEach
  void writeFiles() throws Exception {
    issue("client", Instant.now());
    ca = Files.copy(directory.resolve("client/ca.pem"), directory.resolve("ca.pem"));
    cert = directory.resolve("client/cert.pem");
    key = directory.resolve("client/key.pem");
    auth = Files.writeString(directory.resolve("auth"), "basic bob old\n");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private void issue(String subdirectory, Instant now) throws Exception {
    LocalAuthority.create(
            List.of("localhost"),
            List.of(InetAddress.getLoopbackAddress()),
            now,
            new SecureRandom())
        .save(directory.resolve(subdirectory));
  }

  private MasqueProxy startProxy(String extraConfig) throws Exception {
    MasqueProxy proxy = LoopbackTestProxy.start(directory, 0, extraConfig);
    resources.push(proxy);
    return proxy;
  }

  private void startClient(MasqueProxy proxy, String version) throws Exception {
    var access =
        new ProxyAccess(
            "127.0.0.1:" + proxy.localAddress().getPort(),
            Optional.of(ca),
            Optional.empty(),
            Optional.of(auth.toString()),
            Optional.of(cert),
            Optional.of(key),
            List.of(version));
    reload = new CredentialReload(access);
    proxyClient = ProxyClient.start(access.options());
    resources.push(proxyClient);
    client = proxyClient.client();
  }

  private void trustProxy() throws Exception {
    Files.copy(ProxyFiles.caCertificate(directory), ca, StandardCopyOption.REPLACE_EXISTING);
  }

  private void poll(int times) {
    for (int i = 0; i < times; i++) {
      reload.poll(client, (level, text) -> messages.add(level + " " + text));
    }
  }

  private static void awaitState(UdpTunnel tunnel, Class<? extends TunnelState> state) {
    Await.until(() -> tunnel.state().toString(), () -> state.isInstance(tunnel.state()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "2", "1.1"})
  void usesANewCaAndPassword(String version) throws Exception {
    Path users = Files.writeString(directory.resolve("users"), "basic bob renewed\n");
    startClient(startProxy("auth = '%s'".formatted(users)), version);
    reload.start(client);
    UdpTunnel tunnel = proxyClient.udp("127.0.0.1:9", _ -> {});
    Await.until(() -> !client.status().reason().isEmpty());
    trustProxy();
    awaitState(tunnel, TunnelState.Refused.class);
    Files.writeString(auth, "basic bob renewed\n");
    awaitState(tunnel, TunnelState.Open.class);
  }

  @Test
  void keepsThePreviousValuesWhileFilesAreIncomplete() throws Exception {
    startClient(startProxy(""), "2");
    ClientOptions before = client.options();
    issue("next", Instant.now());
    String nextCa = Files.readString(directory.resolve("next/ca.pem"));
    Files.writeString(ca, Files.readString(ca) + nextCa.substring(0, nextCa.length() / 2));
    Files.writeString(auth, "basic bob");
    Files.copy(directory.resolve("next/key.pem"), key, StandardCopyOption.REPLACE_EXISTING);
    poll(5);
    assertEquals(before, client.options());
    assertEquals(3, messages.size(), messages.toString());
    assertTrue(messages.stream().allMatch(each -> each.startsWith("WARNING")), messages.toString());

    Files.writeString(auth, "basic bob rene");
    poll(1);
    assertEquals(before, client.options(), "a file that has just changed may be incomplete");
    Files.writeString(auth, "basic bob renewed\n");
    poll(2);
    assertEquals(new Credentials.Basic("bob", "renewed"), client.options().credentials());
    assertEquals(before.tls(), client.options().tls());
  }

  @Test
  void doesNotOpenAPipeAgain() throws Exception {
    Files.delete(auth);
    assertEquals(0, new ProcessBuilder("mkfifo", auth.toString()).start().waitFor());
    Process writer =
        new ProcessBuilder("sh", "-c", "echo basic bob piped >\"$0\"", auth.toString()).start();
    resources.push(writer::destroy);
    startClient(startProxy(""), "2");
    poll(3);
    assertEquals(List.of(), messages);
    assertEquals(new Credentials.Basic("bob", "piped"), client.options().credentials());
  }

  @Test
  void theExpiryRowFollowsTheRenewedCertificate() throws Exception {
    issue("client", Instant.now().minus(Duration.ofDays(4_000)));
    startClient(startProxy(""), "2");
    var runner =
        new TunnelRunner(proxyClient, new TunnelEvents("proxy", _ -> {}), (_, _) -> () -> {});
    resources.push(runner);
    assertTrue(runner.problem().map(Problem::reason).orElseThrow().contains("expired"));
    issue("client", Instant.now());
    poll(2);
    assertFalse(runner.problem().map(Problem::reason).orElseThrow().contains("expired"));
  }
}
