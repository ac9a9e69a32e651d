package org.vexor.gossip.crds;

import org.apiguardian.api.API;

/// A socket entry of a [ContactInfo].
///
/// @param key the service, 0..255: the ordinal of a [SocketKey], or an unknown value
/// @param addressIndex index into [ContactInfo#addresses]
/// @param port 0..65535
@API(status = API.Status.STABLE)
public record ContactSocket(int key, int addressIndex, int port) {}
