/// Reads TOML files, and detects changes of files ([FileWatcher]). Start with [TomlTable], which is
/// immutable.
///
/// Unknown keys, wrong types and syntax errors are reported with their location, and an unknown key
/// with the closest known one.
@NullMarked
package org.vexor.gateway.config;

import org.jspecify.annotations.NullMarked;
