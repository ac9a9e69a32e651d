/// Host information from /proc and /sys: the kernel version, sysctls, huge pages, CPU topology and
/// container detection. Start with [HostFiles], whose root directory tests can replace.
///
/// Reading needs no privileges, and a [Reading] distinguishes an unreadable file from a missing
/// one. All types are immutable.
@NullMarked
package org.vexor.linux.host;

import org.jspecify.annotations.NullMarked;
