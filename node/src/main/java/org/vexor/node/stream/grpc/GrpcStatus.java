package org.vexor.node.stream.grpc;

/// How a call ended; the numbers are gRPC's.
public enum GrpcStatus {
  OK(0),
  INVALID_ARGUMENT(3),
  RESOURCE_EXHAUSTED(8),
  OUT_OF_RANGE(11),
  UNIMPLEMENTED(12),
  UNAVAILABLE(14);

  private final int code;

  GrpcStatus(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
