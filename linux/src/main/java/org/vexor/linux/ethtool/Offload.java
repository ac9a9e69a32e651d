package org.vexor.linux.ethtool;

/// A feature of an interface, as listed by `ethtool -k` (ETHTOOL_GFEATURES).
///
/// @param name the kernel's name, such as `rx-vlan-hw-parse` or `tx-checksum-ipv4`
/// @param active whether it is enabled
/// @param changeable whether it can be toggled
public record Offload(String name, boolean active, boolean changeable) {}
