/// Declares settings, and detects changes of files ([FileWatcher]). Start with [Key], which
/// declares a record component as a setting. [ConfigKey] lists the settings of a record and creates
/// it from their values; `org.vexor.node.settings` reads those values.
@NullMarked
package org.vexor.gateway.config;

import org.jspecify.annotations.NullMarked;
