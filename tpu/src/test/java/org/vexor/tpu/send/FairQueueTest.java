package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Pubkey;

final class FairQueueTest {
  private static final int BOT = 0;

  private record Entry(int number, Origin origin) {}

  private final FairQueue<Entry> queue = new FairQueue<>(Entry::origin);
  private int added;

  private static Origin origin(int feePayer, int host) {
    return new Origin(
        Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putInt(feePayer).array()),
        Optional.of(InetAddress.ofLiteral("192.0.2." + host)));
  }

  private void add(int count, Origin origin) {
    for (int i = 0; i < count; i++) {
      queue.add(new Entry(added++, origin));
    }
  }

  private Optional<Pubkey> victimOf(Origin origin) {
    return queue.oldestOfLarger(origin, 1).map(entry -> entry.origin.feePayer());
  }

  @Test
  void aFloodThroughTwoLoadBalancersDisplacesNoSmallClient() {
    for (int wallet = 1; wallet <= 5; wallet++) {
      add(1, origin(wallet, 1));
    }
    add(20, origin(BOT, 2));
    add(20, origin(BOT, 1));
    Optional<Pubkey> bot = Optional.of(origin(BOT, 1).feePayer());
    assertEquals(bot, victimOf(origin(BOT, 2)).or(() -> bot));
    assertEquals(bot, victimOf(origin(6, 1)));
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "5"})
  void aFloodOverManyWalletsMakesRoomForAnotherAddress(int hosts) {
    for (int i = 0; i < 2_000; i++) {
      add(1, origin(1 + i % 200, 1 + i % hosts));
    }
    Origin service = origin(999, 99);
    add(100, service);
    assertTrue(victimOf(service).isPresent());
    assertNotEquals(Optional.of(service.feePayer()), victimOf(origin(1, 1)));
    assertNotEquals(Optional.of(service.feePayer()), victimOf(origin(998, 98)));
  }

  /// Two load balancers, or one, carry the flood in unequal parts.
  @ParameterizedTest
  @CsvSource({"2, 3", "2, 20", "1, 3", "1, 20"})
  void aFloodOfSeveralFeePayersLosesItsOwn(int otherHost, int feePayers) {
    for (int wallet = 100; wallet < 140; wallet++) {
      add(1, origin(wallet, 1));
    }
    for (int feePayer = 0; feePayer < feePayers; feePayer++) {
      add(10, origin(feePayer, otherHost));
      add(90, origin(feePayer, 1));
    }
    for (int wallet = 200; wallet < 240; wallet++) {
      Entry victim = queue.oldestOfLarger(origin(wallet, 1), 1).orElseThrow();
      assertTrue(ByteBuffer.wrap(victim.origin.feePayer().bytes()).getInt() < feePayers);
      queue.remove(victim);
      add(1, origin(wallet, 1));
    }
  }

  @Test
  void theLargestClientAndItsEqualDisplaceNobody() {
    add(10, origin(BOT, 1));
    add(9, origin(1, 1));
    add(18, origin(2, 2));
    assertEquals(Optional.empty(), victimOf(origin(BOT, 1)));
    assertEquals(Optional.empty(), victimOf(origin(1, 1)));
    assertEquals(Optional.empty(), victimOf(origin(2, 2)));
  }

  @Test
  void anAddressGetsOneTurnHoweverManyFeePayersItHas() {
    for (int feePayer = 1; feePayer <= 3; feePayer++) {
      add(2, origin(feePayer, 1));
    }
    add(3, origin(BOT, 2));
    List<Integer> order = new ArrayList<>();
    while (queue.size() > 0) {
      Entry next = queue.next();
      queue.remove(next);
      order.add(next.number);
    }
    assertEquals(List.of(0, 6, 2, 7, 4, 8, 1, 3, 5), order);
  }
}
