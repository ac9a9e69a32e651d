/// Many nodes on one page: each opens one connection outwards, and what its own dashboard shows
/// comes over it.
///
/// ```
/// PageFeed ─▶ Uplink ═ WebSocket /nodes ═▶ Aggregator ─▶ NodeView ─▶ GET /events?node=NAME
///  (of a node)                                     ├────▶ overview ─▶ GET /events
///                                                  └────▶ MergedMetrics ─▶ GET /metrics
/// ```
///
/// Invariants: a node never waits for its reports, and keeps of each topic the last word alone; it
/// tells all only while somebody looks at it; where strangers reach the port, nobody gets past
/// [Doorkeeper] without the token; what a node says is bounded, checked for its form and shown as
/// text. Entry types: [Aggregator], [Uplink].
@NullMarked
package org.vexor.serve.aggregate;

import org.jspecify.annotations.NullMarked;
