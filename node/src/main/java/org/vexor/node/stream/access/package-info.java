/// Token authentication and subscription limits, shared by gRPC and server-sent events.
@NullMarked
package org.vexor.node.stream.access;

import org.jspecify.annotations.NullMarked;
