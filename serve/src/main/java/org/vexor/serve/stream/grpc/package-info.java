/// The gRPC transport, on grpc-java: TLS, authentication, compression, health, reflection, and a
/// bounded queue for each subscription.
@NullMarked
package org.vexor.serve.stream.grpc;

import org.jspecify.annotations.NullMarked;
