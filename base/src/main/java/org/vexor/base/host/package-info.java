/// What the host allows this process: open files ([FileDescriptors]) and IPv6 ([Ipv6Support]).
/// Internal. Each condition has one message, which names the fix.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.base.host;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
