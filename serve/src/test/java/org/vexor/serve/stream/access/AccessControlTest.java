package org.vexor.serve.stream.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.base.MemoryBudget;

final class AccessControlTest {
  @Test
  void filtersBeyondTheirBudgetCountAsAccounts() throws IOException {
    int filters = MemoryBudget.STREAM_FILTERS.limit();
    var access = new AccessControl(Optional.empty(), new StreamLimits(2, filters, 100));
    AccessControl.Client client = access.authenticate(Optional.empty()).orElseThrow();
    AccessControl.Permit first = access.admit(client, "gRPC", null);
    AccessControl.Permit second = access.admit(client, "gRPC", null);
    first.updateUsage(filters, 50);
    first.updateUsage(filters, 50);
    second.updateUsage(5, 0);

    Status refusal =
        assertThrows(StatusRuntimeException.class, () -> second.updateUsage(6, 0)).getStatus();
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getCode());
    assertTrue(refusal.toString().contains("each beyond " + filters), refusal::toString);
    first.release();
    second.updateUsage(filters, 100);
  }
}
