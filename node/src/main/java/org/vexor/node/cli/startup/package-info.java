/// The checks of the host before a command starts, such as [Listeners], [AddressWait] and
/// [OpenFileLimit].
@NullMarked
package org.vexor.node.cli.startup;

import org.jspecify.annotations.NullMarked;
