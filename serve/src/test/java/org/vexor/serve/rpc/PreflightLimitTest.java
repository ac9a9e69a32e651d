package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.vexor.base.MemoryBudget;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;

final class PreflightLimitTest {
  private static final int LIMIT = MemoryBudget.HTTP_CONNECTIONS.limit() / 2;

  private final String botTransfer = transfer();
  private final Semaphore botResponses = new Semaphore(0);
  private final SendTransactionMethod method =
      new SendTransactionMethod(
          (_, params) -> {
            if (params.path(0).asText().equals(botTransfer)) {
              botResponses.acquireUninterruptibly();
              throw new IOException("timeout");
            }
            return RpcCalls.json("{'value':{'err':null}}");
          },
          (_, _, _, _) -> new SubmitResult.Accepted());
  private final RpcCalls calls = new RpcCalls((_, params) -> method.prepare(params).run());

  /// Returns a transfer of a new fee payer, in base64.
  private static String transfer() {
    var payer = TransactionSigner.of(Keypair.generate());
    var message =
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), 1))
            .buildLegacy(Hash.ZERO);
    return Base64.getEncoder()
        .encodeToString(Transaction.sign(message, List.of(payer)).toByteArray());
  }

  private JsonNode send(String transaction, boolean skipsPreflight) {
    return calls.call(
        "sendTransaction",
        "['%s',{'encoding':'base64','skipPreflight':%b}]".formatted(transaction, skipsPreflight));
  }

  @Test
  void refusesOnlyTheFeePayerThatExhaustsThePreflightCalls() throws InterruptedException {
    List<Thread> pending = new ArrayList<>();
    try {
      for (int i = 0; i < LIMIT; i++) {
        pending.add(Thread.startVirtualThread(() -> send(botTransfer, false)));
      }
      Await.until(() -> botResponses.getQueueLength() == LIMIT);
      var excess = new FutureTask<>(() -> send(botTransfer, false).path("error"));
      pending.add(Thread.startVirtualThread(excess));
      Await.until(excess::isDone);
      assertEquals(RpcOutcome.TOO_MANY_REQUESTS, excess.resultNow().path("code").asInt());
      assertEquals(
          "the limit of " + LIMIT + " concurrent preflight calls is reached; retry later",
          excess.resultNow().path("message").asText());
      assertTrue(send(botTransfer, true).has("result"));
      assertTrue(send(transfer(), false).has("result"));
    } finally {
      botResponses.release(LIMIT + 1);
    }
    for (Thread thread : pending) {
      thread.join();
    }
    assertEquals("timeout", send(botTransfer, false).at("/error/message").asText());
  }
}
