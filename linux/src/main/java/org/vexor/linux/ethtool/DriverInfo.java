package org.vexor.linux.ethtool;

/// The driver of an interface (ETHTOOL_GDRVINFO).
///
/// @param driver the driver's name, such as `ixgbe` or `veth`
/// @param version the driver's version; the kernel release for in-tree drivers
/// @param firmware the vendor's firmware version; often empty
/// @param bus the bus address, such as `0000:00:03.0`; empty for virtual devices
public record DriverInfo(String driver, String version, String firmware, String bus) {}
