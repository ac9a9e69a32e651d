package org.vexor.runtime.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.OptionalLong;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;

/// Tells by which consensus a cluster goes.
public final class AlpenglowGenesis {
  private AlpenglowGenesis() {}

  /// The last slot of Tower consensus; empty when the cluster still goes by it.
  ///
  /// @throws RpcException when the node does not answer
  public static OptionalLong slot(RpcClient rpc) throws RpcException {
    try {
      return told(rpc);
    } catch (RpcException e) {
      if (e.code() == RpcException.NO_ANSWER) {
        throw e;
      }
      return OptionalLong.empty(); // it answers, and does not know the question
    }
  }

  /// The same, for who wants to know whether the node knew.
  ///
  /// @throws RpcException when the node does not answer, or does not know the question
  public static OptionalLong told(RpcClient rpc) throws RpcException {
    JsonNode certificate = rpc.call("getAgGenesisCert");
    return certificate.isNull()
        ? OptionalLong.empty()
        : OptionalLong.of(certificate.at("/block/slot").asLong());
  }
}
