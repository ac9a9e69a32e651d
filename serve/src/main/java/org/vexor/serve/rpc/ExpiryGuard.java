package org.vexor.serve.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/// Withholds the block height while a confirmation may be overdue.
///
/// An SDK that awaits a signature notification compares the block height with the transaction's
/// last valid one. If the height arrives and the notification does not, it reports a confirmed
/// transaction as expired, and the user pays again. On an error it keeps waiting.
final class ExpiryGuard implements RpcMethods {
  private static final Set<String> HEIGHT_METHODS = Set.of("getBlockHeight", "getEpochInfo");

  private final RpcMethods methods;
  private final Subscribers subscribers;

  ExpiryGuard(RpcMethods methods, Subscribers subscribers) {
    this.methods = methods;
    this.subscribers = subscribers;
  }

  @Override
  public RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException {
    RpcOutcome outcome = methods.call(method, params);
    if (!HEIGHT_METHODS.contains(method) || !subscribers.mayOweConfirmation()) {
      return outcome;
    }
    if (outcome instanceof RpcOutcome.Streamed(InputStream body)) {
      body.close();
    }
    return RpcOutcome.error(
        RpcOutcome.NODE_UNHEALTHY,
        "Node is unhealthy: the statuses of subscribed signatures are unavailable; retry later");
  }

  @Override
  public boolean buildsLargeResponse(String method) {
    return methods.buildsLargeResponse(method);
  }
}
