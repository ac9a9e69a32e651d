package org.vexor.linux.ethtool;

import org.apiguardian.api.API;

/// The descriptor ring sizes of each queue of a device, in packets (ETHTOOL_GRINGPARAM). They need
/// not be powers of two.
///
/// @param maxReceive the device's limit for `receive`
/// @param maxTransmit the device's limit for `transmit`
@API(status = API.Status.MAINTAINED)
public record Rings(int maxReceive, int maxTransmit, int receive, int transmit) {}
