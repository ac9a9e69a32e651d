package org.vexor.node.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.send.TpuTarget;

final class GossipOnlySenderTest {
  @Test
  void anAllowedLeaderWhoseWindowMayBeOverIsNotTheOnlyTarget() {
    List<Pubkey> windows = Stream.generate(() -> Keypair.generate().publicKey()).limit(80).toList();
    List<Pubkey> allowed = List.of(windows.get(96 / 4), windows.get(116 / 4));
    LongFunction<List<Pubkey>> targetsAt =
        newestSlot ->
            GossipOnlySender.nextLeaders(
                    newestSlot, slot -> Optional.of(windows.get((int) slot / 4)), allowed::contains)
                .stream()
                .filter(allowed::contains)
                .toList();

    assertEquals(allowed.subList(0, 1), targetsAt.apply(97));
    assertEquals(allowed.reversed(), targetsAt.apply(98));
    assertEquals(allowed.reversed(), targetsAt.apply(100));
    assertEquals(allowed.subList(1, 2), targetsAt.apply(101));
  }

  @Test
  void skipsANodeWithTheAddressOfAnExcludedVoter() {
    Pubkey excluded = Keypair.generate().publicKey();
    Pubkey neighbor = Keypair.generate().publicKey();
    Pubkey unknown = Keypair.generate().publicKey();
    Pubkey allowed = Keypair.generate().publicKey();
    Map<Pubkey, Integer> ports = Map.of(excluded, 8_001, neighbor, 8_001, allowed, 8_002);
    LeaderContacts contacts =
        node ->
            Optional.ofNullable(ports.get(node))
                .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .map(
                    tpu ->
                        new LeaderContact(
                            node, Optional.of(tpu), Optional.empty(), Optional.empty()));

    assertEquals(
        List.of(allowed),
        GossipOnlySender.allowedTargets(
                List.of(neighbor, unknown, allowed),
                List.of(excluded),
                contacts,
                node -> !node.equals(excluded))
            .map(TpuTarget::identity)
            .toList());
  }
}
