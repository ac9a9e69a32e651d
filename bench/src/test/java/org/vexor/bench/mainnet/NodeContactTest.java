package org.vexor.bench.mainnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// The simulated validators must send shreds only when Agave would.
class NodeContactTest {
  private static final Map<SocketKey, Endpoint> WITH_TVU =
      Map.of(SocketKey.GOSSIP, Endpoint.loopback(9001), SocketKey.TVU, NodeUnderTest.TVU);

  private final NodeContact node = new NodeContact();

  private void push(Map<SocketKey, Endpoint> sockets, long outsetUs, long nowMs) {
    node.onPush(
        0, ContactInfo.of(Pubkey.ZERO, nowMs, outsetUs, 1, ClientVersion.VEXOR, sockets), 0, nowMs);
  }

  private void join() {
    IntStream.range(0, Validators.STAKED).forEach(validator -> node.onPong(validator, 0));
    push(WITH_TVU, 1, 0);
  }

  private long senders(long nowMs) {
    return IntStream.range(0, Validators.STAKED)
        .filter(validator -> node.tvu(validator, nowMs).isPresent())
        .count();
  }

  @Test
  void eachValidatorNeedsAPong() {
    push(WITH_TVU, 1, 0);
    assertTrue(node.takePing(0, 0));
    node.onPong(0, 0);
    assertEquals(0, senders(0));
    push(WITH_TVU, 1, 1_000);
    assertEquals(1, senders(6_000));
    assertFalse(node.takePing(0, 6_000));
  }

  @Test
  void aSilentNodeExpiresAndReturnsAsTheCachesRefresh() {
    join();
    assertEquals(Validators.STAKED, senders(14_999));
    assertEquals(0, senders(30_000));
    push(WITH_TVU, 1, 30_000);
    assertEquals(Validators.STAKED / 2, senders(32_500));
    assertEquals(Validators.STAKED, senders(35_000));
  }

  @Test
  void aRestartWithoutATvuStopsTurbine() {
    join();
    push(Map.of(SocketKey.GOSSIP, Endpoint.loopback(9001)), 2, 1_000);
    push(WITH_TVU, 1, 2_000);
    assertEquals(0, senders(6_000));
  }
}
