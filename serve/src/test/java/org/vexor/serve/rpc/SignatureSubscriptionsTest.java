package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.PubSubClient.INTERRUPTED;
import static org.vexor.serve.rpc.PubSubFixture.error;
import static org.vexor.serve.rpc.PubSubFixture.notification;
import static org.vexor.serve.rpc.PubSubFixture.request;
import static org.vexor.serve.rpc.PubSubFixture.result;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.serve.rpc.PubSubFixture.Client;
import org.vexor.solana.rpc.RpcException;

/// Tests that a client learns of its transaction's confirmation, whatever fails.
final class SignatureSubscriptionsTest {
  private static final String SUBSCRIBE = "signatureSubscribe";
  private static final String SUCCESS = "{'context':{'slot':40},'value':{'err':null}}";
  private static final String RECEIPT = "{'context':{'slot':39},'value':'receivedSignature'}";

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final Client wallet = proxy.client();

  private static String params(int number, String options) {
    return "['%s',{%s}]".formatted(signature(number), options);
  }

  private static TransactionStatus status(Commitment commitment) {
    return new TransactionStatus(40, commitment, 1, Optional.empty());
  }

  private void poll(int number, Commitment commitment) {
    proxy.statuses.put(signature(number), status(commitment));
    proxy.subscribers.pollSignatures();
  }

  private void failPoll() {
    proxy.pollFailures.add(new RpcException("busy", 429));
    proxy.subscribers.pollSignatures();
  }

  @Test
  void isGrantedAtOnceAndNotifiedOnceByTheUpstreamNode() {
    wallet.start(SUBSCRIBE, params(1, ""));
    assertEquals(List.of(result(1)), wallet.take());
    proxy.publish("signature", SUCCESS);
    poll(1, Commitment.FINALIZED);
    assertEquals(
        List.of(notification("signature", SUCCESS, 1), error(-32602, "Invalid subscription id.")),
        wallet.call("signatureUnsubscribe", "[1]"));
    assertEquals(List.of(SUBSCRIBE), proxy.node.methods());
    assertEquals(List.of(), proxy.polls);
    assertEquals(2, wallet.subscribe(SUBSCRIBE, params(1, "")));
    assertEquals(1, proxy.node.subscriptionCount());
  }

  @Test
  void isNotifiedByAPollAtItsCommitment() {
    wallet.subscribe(SUBSCRIBE, params(1, "'commitment':'confirmed'"));
    wallet.subscribe(SUBSCRIBE, params(1, "'commitment':'recent'"));
    poll(1, Commitment.PROCESSED);
    assertEquals(List.of(), wallet.take());
    poll(1, Commitment.CONFIRMED);
    assertEquals(List.of(notification("signature", SUCCESS, 1)), wallet.take());
    poll(1, Commitment.FINALIZED);
    proxy.publish("signature", SUCCESS);
    assertEquals(List.of(notification("signature", SUCCESS, 2)), wallet.take());
    assertEquals(2, Collections.frequency(proxy.node.methods(), "signatureUnsubscribe"));
  }

  @Test
  void aCachedFailureFollowsTheResponse() {
    proxy.cachedStatuses.put(
        signature(1),
        new TransactionStatus(40, Commitment.FINALIZED, 1, Optional.of("{\"Custom\":6}")));
    assertEquals(
        List.of(result(1), notification("signature", SUCCESS.replace("null", "{'Custom':6}"), 1)),
        wallet.call(SUBSCRIBE, params(1, "")));
    assertEquals(List.of(), proxy.node.methods());
  }

  @Test
  void reportsTheReceiptOnceAndOnlyOnRequest() {
    wallet.subscribe(SUBSCRIBE, params(1, "'enableReceivedNotification':true"));
    wallet.subscribe(SUBSCRIBE, params(2, "'enableReceivedNotification':true"));
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.subscribers.onReceived(39, List.of(signature(1), signature(3)));
    proxy.subscribers.onReceived(39, List.of(signature(1)));
    assertEquals(List.of(notification("signature", RECEIPT, 1)), wallet.take());
    proxy.publish("signature", RECEIPT);
    assertEquals(List.of(notification("signature", RECEIPT, 2)), wallet.take());
    proxy.publish("signature", SUCCESS);
    assertEquals(3, wallet.take().size());
  }

  @Test
  void forwardsWhatItDoesNotUnderstand() {
    for (String params :
        List.of(
            params(1, "'future':1"), params(1, "'commitment':{'confirmed':null}"), "['short']")) {
      wallet.start(SUBSCRIBE, params);
      assertEquals(List.of(), wallet.take());
      proxy.respond("'error':{'code':-1,'message':'no'}");
      assertEquals(List.of(error(-1, "no")), wallet.take());
    }
  }

  @Test
  void anUnknownOptionDoesNotPreventAConfirmationDuringAnOutage() {
    wallet.subscribe(SUBSCRIBE, params(1, "'future':1"));
    proxy.fail(false);
    assertEquals(List.of(INTERRUPTED), wallet.take());
    Client reconnected = proxy.client();
    long id = reconnected.subscribe(SUBSCRIBE, params(1, "'future':1"));
    poll(1, Commitment.FINALIZED);
    assertEquals(List.of(notification("signature", SUCCESS, id)), reconnected.take());
  }

  @Test
  void anOutageDoesNotCloseAClientWithOnlySignatures() {
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(false);
    poll(1, Commitment.FINALIZED);
    proxy.advance(Duration.ofHours(1));
    assertEquals(List.of(notification("signature", SUCCESS, 1)), wallet.take());
  }

  @Test
  void aDrainingNodeClosesAWalletOnlyAfterItsConfirmation() {
    String reason = "the node is shutting down";
    Client other = proxy.client();
    proxy.subscribers.drain();
    wallet.subscribe("slotSubscribe", "[]");
    proxy.subscribers.drain();
    assertEquals(List.of(), wallet.take(), "its signature subscription is still on the way");

    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.advance(PubSubClient.DRAIN_DELAY);
    assertEquals(List.of(reason), other.take());
    assertTrue(proxy.subscribers.awaitsSignatures());
    poll(1, Commitment.FINALIZED);
    assertEquals(List.of(notification("signature", SUCCESS, 2), reason), wallet.take());
    assertFalse(proxy.subscribers.awaitsSignatures());

    Client late = proxy.client();
    assertFalse(proxy.subscribers.closeClients(), "the closing handshakes are in progress");
    assertEquals(List.of(reason), late.take());
    List.of(wallet, other, late).forEach(Client::disconnect);
    assertTrue(proxy.subscribers.closeClients());
  }

  @Test
  void anInterruptedWalletIsClosedOnlyAfterItsConfirmation() {
    wallet.subscribe("accountSubscribe", "['A']");
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(false);
    proxy.advance(Duration.ofSeconds(60));
    proxy.open();
    proxy.publish("account", "7");
    assertEquals(List.of(notification("account", "7", 1)), wallet.take());
    poll(1, Commitment.FINALIZED);
    assertEquals(List.of(notification("signature", SUCCESS, 2), INTERRUPTED), wallet.take());
  }

  @Test
  void aTopicOfAnInterruptedWalletIsGrantedToOthersOnlyOnceItIsRenewed() {
    wallet.subscribe("accountSubscribe", "['A']");
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(true);
    Client other = proxy.client();
    assertEquals(List.of(), other.call("accountSubscribe", "['A']"));
    proxy.open();
    proxy.publish("account", "7");
    assertEquals(List.of(result(3), notification("account", "7", 3)), other.take());
  }

  @Test
  void anInterruptedWalletIsClosedWhenItStopsWaiting() {
    wallet.subscribe("accountSubscribe", "['A']");
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(false);
    assertEquals(List.of(result(true), INTERRUPTED), wallet.call("signatureUnsubscribe", "[2]"));
  }

  @Test
  void aHeldConfirmationIsDeliveredBeforeTheClose() {
    wallet.subscribe("accountSubscribe", "['A']");
    proxy.cachedStatuses.put(signature(1), status(Commitment.FINALIZED));
    wallet.sendText(
        "[%s,%s]"
            .formatted(request(1, SUBSCRIBE, params(1, "")), request(1, "rootSubscribe", "[]")));
    proxy.fail(true);
    assertEquals(List.of(), wallet.take());
    proxy.open();
    proxy.flush();
    assertEquals(
        List.of(
            "[" + result(2) + "," + result(3) + "]",
            notification("signature", SUCCESS, 2),
            INTERRUPTED),
        wallet.take());
  }

  @Test
  void theCloseWaitsAtMostNinetySecondsFromTheFirstInterruption() {
    proxy.ignoresCancellation = true;
    wallet.subscribe("accountSubscribe", "['A']");
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(true);
    proxy.open();
    proxy.flush();
    proxy.advance(Duration.ofMillis(89_999));
    proxy.fail(true);
    assertEquals(List.of(), wallet.take());
    assertEquals(1, proxy.timerCount());
    proxy.advance(Duration.ofMillis(1));
    assertEquals(List.of(INTERRUPTED), wallet.take());
  }

  @Test
  void pollsInBatchesAndInRoundRobinOrder() {
    proxy.fail(false);
    Client last = wallet;
    for (int i = 0; i < 2_100; i++) {
      last = i % 700 == 0 ? proxy.client() : last;
      last.subscribe(SUBSCRIBE, params(i, ""));
    }
    poll(2_099, Commitment.FINALIZED);
    assertEquals(Collections.nCopies(8, "256"), proxy.polls);
    assertEquals(List.of(), last.take());
    proxy.subscribers.pollSignatures();
    assertEquals(List.of(notification("signature", SUCCESS, 2_100)), last.take());
  }

  @Test
  void pollsOneBatchWhileTheUpstreamNodeHasEverySubscription() {
    for (int i = 0; i < 300; i++) {
      wallet.subscribe(SUBSCRIBE, params(i, ""));
    }
    proxy.subscribers.pollSignatures();
    assertEquals(List.of("256"), proxy.polls);
  }

  @Test
  void aWalletIsClosedIfItsSignatureCanBeNeitherForwardedNorPolled() {
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    failPoll();
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(), wallet.take(), "the WebSocket works");
    assertEquals(Optional.of("busy"), proxy.subscribers.status().pollFailure());
    wallet.start(SUBSCRIBE, params(2, ""));
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(result(2)), wallet.take(), "the grant is on its way");
    proxy.isSilent = true;
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(INTERRUPTED), wallet.take());
  }

  @Test
  void aPollThatSucceedsInTimeKeepsTheWalletConnected() {
    proxy.ignoresCancellation = true;
    proxy.fail(false);
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    failPoll();
    proxy.advance(SignaturePoller.TIMEOUT);
    for (int outage = 0; outage < 2; outage++) {
      proxy.advance(SignaturePoller.TIMEOUT.minusMillis(1));
      proxy.subscribers.pollSignatures();
      failPoll();
      proxy.advance(SignaturePoller.TIMEOUT);
    }
    assertEquals(List.of(), wallet.take());
  }

  @Test
  void aNewConnectionForwardsRenewedAndRefusedSubscriptions() {
    wallet.subscribe(SUBSCRIBE, params(1, ""));
    proxy.fail(false);
    wallet.subscribe(SUBSCRIBE, params(2, ""));
    failPoll();
    proxy.open();
    proxy.flush();
    assertEquals(2, proxy.node.subscriptionCount());
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(), wallet.take());
  }

  @Test
  void ignoredRequestsDoNotReplaceAConnectionThatDeliversMessages() {
    for (int i = 0; i < 3; i++) {
      wallet.start(SUBSCRIBE, params(i, ""));
    }
    proxy.subscribers.onUpstreamMessage("{\"id\":null}");
    proxy.advance(UpstreamFeed.SUBSCRIBE_TIMEOUT);
    for (int i = 0; i < 3; i++) {
      proxy.client().start("slotSubscribe", "[]");
    }
    proxy.advance(UpstreamFeed.SUBSCRIBE_TIMEOUT);
    assertEquals(List.of(), proxy.disconnects);
  }

  @Test
  void aConnectionThatIgnoresRequestsIsReplaced() {
    for (int i = 0; i < 6; i++) {
      assertEquals(List.of(), proxy.disconnects);
      wallet.start(SUBSCRIBE, params(i, ""));
      proxy.advance(UpstreamFeed.SUBSCRIBE_TIMEOUT);
      if (i == 0 || i == 2) {
        proxy.flush();
      }
    }
    assertEquals(1, proxy.disconnects.size());
  }
}
