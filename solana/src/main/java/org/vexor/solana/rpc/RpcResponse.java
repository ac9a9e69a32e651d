package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import org.apiguardian.api.API;

/// The response to a call that a proxy forwards; see [RpcClient#forward(String, JsonNode,
/// JsonNode)].
@API(status = API.Status.STABLE)
public sealed interface RpcResponse {
  /// A short, successful response.
  ///
  /// @param value its `result`
  record Result(JsonNode value) implements RpcResponse {}

  /// A long response, which is not parsed. Beyond 64 KiB, it is not held in memory either.
  ///
  /// @param body the whole JSON-RPC response; the caller's to close. A read fails if the node sends
  ///   nothing for the client's timeout
  record Streamed(InputStream body) implements RpcResponse {}
}
