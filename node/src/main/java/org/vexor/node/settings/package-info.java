/// Settings from `vexor.toml` and environment variables, for every option of every command.
///
/// [Settings] alone decides precedence: the command line overrides the environment, which overrides
/// the file. It turns the result into arguments for picocli, and into the typed configurations of
/// `[proxy]` and `[masque]`. [ConfigTemplate] generates the file of `vexor config init`.
@NullMarked
package org.vexor.node.settings;

import org.jspecify.annotations.NullMarked;
