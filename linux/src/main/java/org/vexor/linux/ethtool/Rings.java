package org.vexor.linux.ethtool;

/// The descriptor ring sizes of each queue of a device, in packets (ETHTOOL_GRINGPARAM). They need
/// not be powers of two.
///
/// @param maxReceive the device's limit for `receive`
/// @param maxTransmit the device's limit for `transmit`
public record Rings(int maxReceive, int maxTransmit, int receive, int transmit) {}
