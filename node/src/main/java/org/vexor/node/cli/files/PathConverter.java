package org.vexor.node.cli.files;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.vexor.base.text.PathResolver;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The converter of every option that names a path; see [PathResolver].
public final class PathConverter implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    try {
      return PathResolver.PROCESS.resolve(text);
    } catch (InvalidPathException e) {
      throw new TypeConversionException((text.isEmpty() ? "''" : text) + ": " + e.getReason());
    }
  }

  /// Converts the value of an option that also takes values other than paths, such as `-`.
  public static Path convert(String option, String text) throws ConfigException {
    try {
      return new PathConverter().convert(text);
    } catch (TypeConversionException e) {
      throw new ConfigException(option + " " + e.getMessage(), e);
    }
  }
}
