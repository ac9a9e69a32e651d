/// NIC driver settings through the SIOCETHTOOL ioctl: driver information, queues, ring sizes,
/// offloads and the RSS table. Start with [Ethtool], which is thread-safe.
///
/// Queries need no privileges, and an unsupported one gives an empty result rather than an error.
@NullMarked
package org.vexor.linux.ethtool;

import org.jspecify.annotations.NullMarked;
