/// `vexor keygen` ([KeygenCommand]): creates and inspects keypair files. Single-threaded.
@NullMarked
package org.vexor.node.cli.keygen;

import org.jspecify.annotations.NullMarked;
