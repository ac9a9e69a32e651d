package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SequencedSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Pubkey;

final class FairQueueTest {
  private static final int BOT = 0;

  private record Entry(int number, Origin origin) {}

  private final FairQueue<Entry> queue = new FairQueue<>(Entry::origin);

  private static Origin origin(int feePayer, int host, int port) {
    return new Origin(
        Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putInt(feePayer).array()),
        Optional.of(new InetSocketAddress("192.0.2." + host, port)));
  }

  private void add(int count, Origin origin) {
    for (int i = 0; i < count; i++) {
      queue.add(new Entry(queue.size(), origin));
    }
  }

  private Optional<Pubkey> victimOf(Origin origin) {
    return queue
        .toDisplaceFor(origin, SequencedSet::getFirst)
        .map(entry -> entry.origin.feePayer());
  }

  @Test
  void aFloodThroughTwoLoadBalancersDisplacesNoSmallClient() {
    for (int wallet = 1; wallet <= 5; wallet++) {
      add(1, origin(wallet, 1, wallet));
    }
    add(20, origin(BOT, 2, 99));
    add(20, origin(BOT, 1, 99));
    Optional<Pubkey> bot = Optional.of(origin(BOT, 1, 1).feePayer());
    assertEquals(bot, victimOf(origin(BOT, 2, 100)).or(() -> bot));
    assertEquals(bot, victimOf(origin(6, 1, 6)));
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "5"})
  void aFloodOverManyWalletsAndConnectionsMakesRoomForAnotherAddress(int hosts) {
    for (int i = 0; i < 2_000; i++) {
      add(1, origin(1 + i % 200, 1 + i % hosts, 1 + i));
    }
    Origin service = origin(999, 99, 1);
    add(100, service);
    assertTrue(victimOf(service).isPresent());
    assertNotEquals(Optional.of(service.feePayer()), victimOf(origin(1, 1, 9_999)));
    assertNotEquals(Optional.of(service.feePayer()), victimOf(origin(998, 98, 1)));
  }

  /// Two load balancers, or two connections of one, carry the flood in unequal parts.
  @ParameterizedTest
  @CsvSource({"2, 1, 3", "2, 1, 20", "1, 2, 3", "1, 2, 20"})
  void aFloodOfSeveralFeePayersLosesItsOwn(int otherHost, int otherPort, int feePayers) {
    for (int wallet = 100; wallet < 140; wallet++) {
      add(1, origin(wallet, 1, 1));
    }
    for (int feePayer = 0; feePayer < feePayers; feePayer++) {
      add(10, origin(feePayer, otherHost, otherPort));
      add(90, origin(feePayer, 1, 1));
    }
    for (int wallet = 200; wallet < 240; wallet++) {
      Entry victim =
          queue.toDisplaceFor(origin(wallet, 1, 1), SequencedSet::getFirst).orElseThrow();
      assertTrue(ByteBuffer.wrap(victim.origin.feePayer().bytes()).getInt() < feePayers);
      queue.remove(victim);
      add(1, origin(wallet, 1, 1));
    }
  }

  @Test
  void aFloodDisplacesNoneOfTheManyClientsOfAProxy() {
    for (int wallet = 1; wallet <= 30; wallet++) {
      add(1, origin(wallet, 1, wallet));
    }
    add(10, origin(BOT, 2, 1));
    assertEquals(Optional.empty(), victimOf(origin(BOT, 2, 1)));
  }
}
