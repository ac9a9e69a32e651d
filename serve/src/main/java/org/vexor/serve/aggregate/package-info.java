/// Monitoring of many nodes. Each node's [Uplink] sends its dashboard topics and metrics over an
/// outbound WebSocket to the [Aggregator], which serves an overview of all nodes, each node's page
/// and the merged metrics.
///
/// Reporting never blocks a node. Reports are bounded in size, validated and displayed only as
/// text. [TokenAuthenticator] authenticates the requests to the aggregator.
@NullMarked
package org.vexor.serve.aggregate;

import org.jspecify.annotations.NullMarked;
