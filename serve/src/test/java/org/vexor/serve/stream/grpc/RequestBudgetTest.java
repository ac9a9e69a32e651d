package org.vexor.serve.stream.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RequestBudgetTest {
  private static final int MIB = 1 << 20;

  private final AtomicInteger refusalCount = new AtomicInteger();
  private final RequestBudget budget =
      new RequestBudget(2 * MIB, MIB, refusalCount::incrementAndGet);
  private final List<Status> refusals = new ArrayList<>();

  private RequestBudget.Account receive(int bytes) {
    RequestBudget.Account call = budget.newServerStreamTracer("method", new Metadata());
    call.onRefused(refusals::add);
    call.inboundWireSize(bytes);
    return call;
  }

  @Test
  void refusesOnlyTheLargeRequestThatExceedsTheBudget() {
    receive(MIB);
    receive(MIB);
    receive(1_000);
    assertEquals(List.of(), refusals);
    var wasProcessed = new AtomicBoolean();
    receive(MIB).process(() -> wasProcessed.set(true));
    assertFalse(wasProcessed.get());
    assertEquals(1, refusalCount.get());
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusals.getFirst().getCode());
    assertTrue(refusals.toString().contains("2097152 bytes"), refusals::toString);
  }

  @Test
  void processedAndClosedCallsReturnTheirMemory() {
    var processed = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      receive(2 * MIB).process(processed::incrementAndGet);
      RequestBudget.Account closed = receive(2 * MIB);
      closed.streamClosed(Status.CANCELLED);
      closed.inboundWireSize(MIB);
    }
    assertEquals(3, processed.get());
    assertEquals(List.of(), refusals);
  }

  @Test
  void aCallWithoutAHandlerIsReset() {
    var wasReset = new AtomicBoolean();
    RequestBudget.Account call = budget.newServerStreamTracer("method", new Metadata());
    var _ =
        call.filterContext(
            Context.ROOT.withValue(CallSetup.RESET_STREAM, () -> wasReset.set(true)));
    call.inboundWireSize(3 * MIB);
    assertTrue(wasReset.get());
  }
}
