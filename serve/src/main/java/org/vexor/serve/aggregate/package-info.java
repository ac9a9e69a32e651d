/// Monitoring of many nodes. Each node's [Uplink] sends its dashboard topics and metrics over an
/// outbound WebSocket to the [Aggregator], which serves the fleet page, each node's page and merged
/// metrics.
///
/// Reporting never blocks a node. Reports are bounded in size, validated and displayed only as
/// text. [TokenAuthenticator] guards the port.
@NullMarked
package org.vexor.serve.aggregate;

import org.jspecify.annotations.NullMarked;
