/// Network namespaces for tests that need an isolated network. Start with [VirtualHosts] and
/// [RequiresRoot].
@NullMarked
package org.vexor.testkit.net;

import org.jspecify.annotations.NullMarked;
