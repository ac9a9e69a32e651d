/// Settings from `vexor.toml` and environment variables, for every option of every command.
///
/// [Settings] turns them into arguments, so picocli parses all sources alike. The command line
/// overrides the environment, which overrides the file. `ProxyConfig` and `MasqueConfig` read
/// `[proxy]` and `[masque]` themselves. [ConfigTemplate] generates the file of `vexor config init`.
@NullMarked
package org.vexor.node.settings;

import org.jspecify.annotations.NullMarked;
