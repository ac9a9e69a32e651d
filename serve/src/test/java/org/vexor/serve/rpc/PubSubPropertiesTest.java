package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.vexor.serve.rpc.PubSubFixture.Client;

/// Checks the guarantees of subscriptions under random orders of requests, responses and outages.
final class PubSubPropertiesTest {
  private static final List<String> ACCOUNTS =
      List.of("['A']", "['A',{}]", "['A',{'commitment':'finalized'}]", "['B']");

  /// What a client knows of its subscriptions.
  private static final class Wallet {
    final Client client;
    final Set<Long> ids = new HashSet<>();
    final Set<Long> notified = new HashSet<>();
    int unanswered;
    boolean isClosed;

    Wallet(Client client) {
      this.client = client;
    }

    void start(String method, String params) {
      unanswered++;
      client.start(method, params);
    }

    void read() {
      for (String text : client.take()) {
        JsonNode message = PubSub.parse(text);
        if (text.equals(PubSubClient.INTERRUPTED)) {
          isClosed = true;
        } else if (message.has("method")) {
          long id = message.at("/params/subscription").longValue();
          assertTrue(ids.contains(id), "a notification must follow its ID");
          notified.add(id);
        } else {
          unanswered--;
          if (message.path("result").isNumber()) {
            ids.add(message.path("result").longValue());
          }
        }
      }
    }
  }

  @Property(tries = 300)
  void everySubscriptionIsNotifiedOrItsClientIsClosed(@ForAll long seed) {
    var random = new Random(seed);
    var proxy = PubSubFixture.connected();
    List<Wallet> wallets = new ArrayList<>();
    boolean isOpen = true;
    for (int step = 0; step < 100; step++) {
      if (wallets.size() < 3) {
        wallets.add(new Wallet(proxy.client()));
      }
      Wallet wallet = wallets.get(random.nextInt(wallets.size()));
      switch (random.nextInt(12)) {
        case 0 -> wallet.start("signatureSubscribe", "['" + signature(1) + "']");
        case 1, 2 -> {
          if (!wallet.ids.isEmpty()) {
            long id = wallet.ids.iterator().next();
            wallet.start("accountUnsubscribe", "[" + id + "]");
            wallet.ids.remove(id);
          }
        }
        case 3 -> {
          wallet.client.disconnect();
          wallets.remove(wallet);
        }
        case 4, 5 -> proxy.publish("account", "1");
        case 6 -> proxy.advance(Duration.ofSeconds(random.nextInt(8)));
        case 7 -> {
          if (isOpen) {
            proxy.fail(random.nextBoolean());
          } else {
            proxy.open();
          }
          isOpen = !isOpen;
        }
        default -> wallet.start("accountSubscribe", ACCOUNTS.get(random.nextInt(ACCOUNTS.size())));
      }
      wallets.forEach(Wallet::read);
      wallets.removeIf(each -> each.isClosed);
    }

    if (!isOpen) {
      proxy.open();
    }
    proxy.advance(Subscribers.RETRY_DELAY);
    wallets.forEach(wallet -> wallet.notified.clear());
    proxy.publish("account", "2");
    proxy.statuses.put(
        signature(1), new TransactionStatus(1, Commitment.FINALIZED, 1, Optional.empty()));
    proxy.subscribers.pollSignatures();
    for (Wallet wallet : wallets) {
      wallet.read();
      if (!wallet.isClosed) {
        assertEquals(0, wallet.unanswered);
        assertEquals(wallet.ids, wallet.notified);
      }
      wallet.client.disconnect();
    }
    proxy.flush();
    assertEquals(0, proxy.subscribers.status().subscriptions());
    assertEquals(0, proxy.node.subscriptionCount());
    assertEquals(0, proxy.timerCount());
  }
}
