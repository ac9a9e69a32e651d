/// Reads the values of command-line options from `vexor.toml` and from environment variables.
///
/// [Settings] alone decides precedence: the command line overrides the environment, which overrides
/// the file. It turns the result into arguments for picocli, and into the typed configurations of
/// `[proxy]` and `[masque]`. [ConfigTemplate] and [RoleTemplate] generate the files that `vexor
/// config init` writes. [ServiceLayout] has the paths of the packaged services.
@NullMarked
package org.vexor.node.settings;

import org.jspecify.annotations.NullMarked;
