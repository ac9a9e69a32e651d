/// What the host allows this process: open files ([FileDescriptors]) and IPv6 ([Ipv6Support]). Each
/// condition has one message, which names the fix.
@NullMarked
package org.vexor.base.host;

import org.jspecify.annotations.NullMarked;
