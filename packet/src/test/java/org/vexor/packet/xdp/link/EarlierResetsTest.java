package org.vexor.packet.xdp.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class EarlierResetsTest {
  private final Set<String> faulty = new HashSet<>();
  private final List<Runnable> watchers = new ArrayList<>();
  private long nowNs;

  /// Starts a process whose predecessor has reset `eth0`. The link `unused` is always down.
  private void start(long upAtSecond) {
    var guard =
        new ResetGuard() {
          @Override
          public boolean hasReset(String name) {
            return name.equals("eth0");
          }

          @Override
          public void setFaulty(String name, boolean isFaulty) {
            boolean _ = isFaulty ? faulty.add(name) : faulty.remove(name);
          }

          @Override
          public boolean isFaulty(String name) {
            return faulty.contains(name);
          }
        };
    new EarlierResets(
            guard,
            names ->
                Map.of("eth0", second() >= upAtSecond, "unused", false).entrySet().stream()
                    .filter(link -> names.test(link.getKey()))
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
            new LinkWait(() -> nowNs, ns -> nowNs += ns),
            watchers::add)
        .await();
  }

  private long second() {
    return TimeUnit.NANOSECONDS.toSeconds(nowNs);
  }

  @Test
  void aWorkingLinkCostsNoTime() {
    faulty.add("eth0");
    start(0);
    assertEquals(0, nowNs);
    assertEquals(Set.of(), faulty);
  }

  @Test
  void aStartWaitsUntilTheLinkIsBack() {
    start(7);
    assertEquals(7, second());
    assertEquals(Set.of(), faulty);
    assertEquals(List.of(), watchers);
  }

  @Test
  void aFaultyLinkDelaysOneStartUntilItHasWorkedAgain() {
    start(100);
    assertEquals(30, second());
    assertEquals(Set.of("eth0"), faulty);
    start(100);
    assertEquals(30, second());

    watchers.getLast().run();
    assertEquals(100, second());
    assertEquals(Set.of(), faulty);
  }

  @Test
  void anInterruptedWatcherLeavesTheLinkFaulty() {
    start(100);
    Thread.currentThread().interrupt();
    watchers.getLast().run();
    assertTrue(Thread.interrupted());
    assertEquals(Set.of("eth0"), faulty);
  }
}
