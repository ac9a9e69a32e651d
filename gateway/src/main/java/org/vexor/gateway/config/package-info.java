/// Reads `vexor.toml`. Start with [VexorToml] and [TomlTable], which are immutable.
///
/// Unknown keys, wrong types and syntax errors are reported with their location, and an unknown key
/// with the closest known one.
@NullMarked
package org.vexor.gateway.config;

import org.jspecify.annotations.NullMarked;
