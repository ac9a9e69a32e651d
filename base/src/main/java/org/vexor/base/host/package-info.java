/// What the host allows this process: open files ([FileDescriptors]) and IPv6 ([Ipv6Support]).
/// Internal. Each condition has one message, which names the fix.
@NullMarked
package org.vexor.base.host;

import org.jspecify.annotations.NullMarked;
