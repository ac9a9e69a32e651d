/// `vexor aggregate`: the options and start-up of the aggregator in `org.vexor.serve.aggregate`.
/// [AggregateCommand] runs on the main thread; requests are served on the HTTP port's event loop.
@NullMarked
package org.vexor.node.cli.aggregate;

import org.jspecify.annotations.NullMarked;
