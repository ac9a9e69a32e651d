package org.vexor.gossip.bootstrap;

import java.util.OptionalInt;
import org.apiguardian.api.API;
import org.vexor.gossip.crds.IpAddress;

/// An IP echo response.
///
/// @param address the client's address as seen by the server
/// @param shredVersion the server's shred version; old servers omit it
@API(status = API.Status.STABLE)
public record EchoAnswer(IpAddress address, OptionalInt shredVersion) {}
