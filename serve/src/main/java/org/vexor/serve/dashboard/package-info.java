/// The dashboard. [PageSite] serves plain HTML, CSS and JavaScript from the resource directory
/// `site`, and [PageFeed] streams JSON topics to it as server-sent events. [MonitoringService]
/// supplies the topics and metrics of a node.
///
/// A topic is sent only when it has changed. The page loads no external resources.
@NullMarked
package org.vexor.serve.dashboard;

import org.jspecify.annotations.NullMarked;
