/// The dashboard: one page that shows a program while it runs, without anything from elsewhere.
///
/// ```
/// parts, slots, traffic, ... ─▶ PageFeed ─▶ Broadcast ─▶ GET /events ─▶ site/page.js
///      (a topic each, as JSON)    only while somebody reads
/// ```
///
/// Invariants: nothing is asked of the program while nobody reads; a topic is sent when it has
/// changed; a page loads nothing but what this server has. The files of the page are in the folder
/// `site` of the resources: plain HTML, CSS and JavaScript, as they are written. Entry types:
/// [PageFeed], [PageSite].
@NullMarked
package org.vexor.serve.page;

import org.jspecify.annotations.NullMarked;
