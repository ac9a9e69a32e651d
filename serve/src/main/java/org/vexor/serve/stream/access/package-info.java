/// Token authentication and subscription limits, shared by gRPC and server-sent events.
@NullMarked
package org.vexor.serve.stream.access;

import org.jspecify.annotations.NullMarked;
