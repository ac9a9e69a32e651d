/// Reads the values of command-line options from `vexor.toml` and from environment variables.
///
/// [Settings] alone decides precedence: the command line overrides the environment, which overrides
/// the file. It turns the result into arguments for picocli, and with [ConfigReader] into the
/// records that declare `[proxy]` and `[masque]`. [TomlTable] reports unknown keys, wrong types and
/// syntax errors with their location. [ConfigTemplate] and [RoleTemplate] generate the files that
/// `vexor config init` writes. [ServiceLayout] has the paths of the packaged services.
@NullMarked
package org.vexor.node.settings;

import org.jspecify.annotations.NullMarked;
