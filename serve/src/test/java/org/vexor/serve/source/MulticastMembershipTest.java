package org.vexor.serve.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

@RequiresRoot
final class MulticastMembershipTest {
  private static final Endpoint GROUP = Endpoint.parse("233.252.0.1:7733");
  private static final long SECOND_NS = 1_000_000_000L;

  private long nowNs;
  private int receivedCount;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void joinsWhenTheInterfaceAppearsOrIsRecreated(boolean isInterfaceNamed) {
    try (var hosts = VirtualHosts.create("multicast");
        var _ = NetworkNamespace.enter(hosts.left().path());
        PacketEngine engine = PacketEngines.local(EngineOptions.DEFAULT)) {
      // cut() deletes the veth interface v0 on both hosts, and join() recreates it.
      hosts.cut();
      var membership =
          new MulticastMembership(
              engine,
              GROUP,
              isInterfaceNamed ? Optional.of("v0") : Optional.empty(),
              (_, _) -> receivedCount++,
              nowNs);
      for (int round = 1; round <= 2; round++) {
        assertEquals(ComponentStatus.State.DEGRADED, stateAfterSeconds(membership, 2));
        hosts.join();
        if (!isInterfaceNamed) {
          hosts.left().ip("route", "add", "233.252.0.1", "dev", "v0");
        }
        assertEquals(ComponentStatus.State.READY, stateAfterSeconds(membership, 2));
        sendToGroup(hosts.right());
        engine.await(10 * SECOND_NS);
        int _ = engine.doWork();
        assertEquals(round, receivedCount);
        hosts.cut();
      }
      hosts.join();
      hosts.left().ip("route", "add", "233.252.0.1", "dev", "v0");
      assertEquals(ComponentStatus.State.READY, stateAfterSeconds(membership, 30));
      assertEquals(1, engine.ports().size());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0,0,true,false",
    "1,0,true,true",
    "0,1,false,true",
    "2,1,true,false",
    "1,2,false,false"
  })
  void namesAStrictReversePathFilter(int all, int own, boolean isInterfaceNamed, boolean isStrict) {
    try (var hosts = VirtualHosts.create("multicast");
        var _ = NetworkNamespace.enter(hosts.left().path());
        PacketEngine engine = PacketEngines.local(EngineOptions.DEFAULT)) {
      hosts.left().ip("route", "add", "233.252.0.1", "dev", "v0");
      hosts
          .left()
          .run(
              "sysctl",
              "-w",
              "net.ipv4.conf.all.rp_filter=" + all,
              "net.ipv4.conf.v0.rp_filter=" + own);
      Optional<String> name = isInterfaceNamed ? Optional.of("v0") : Optional.empty();
      var membership = new MulticastMembership(engine, GROUP, name, (_, _) -> {}, nowNs);
      assertEquals(ComponentStatus.State.READY, stateAfterSeconds(membership, 2));
      String condition = membership.condition().toString();
      assertEquals(isStrict, condition.contains("conf/v0/rp_filter=2"), condition);
      assertEquals(!isInterfaceNamed, membership.silenceAction().contains("?interface="));
    }
  }

  private ComponentStatus.State stateAfterSeconds(MulticastMembership membership, int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNs += SECOND_NS;
      membership.tick(nowNs);
    }
    return membership.condition().state();
  }

  private static void sendToGroup(VirtualHosts.Host from) {
    from.ip("route", "add", "233.252.0.1", "dev", "v0");
    from.run("bash", "-c", "echo shred >/dev/udp/233.252.0.1/7733");
  }
}
