package org.vexor.node.cli.common;

import java.nio.file.Path;
import org.vexor.gateway.config.SecretFile;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The converter of options that name a file of tokens or passwords. It rejects a value that may be
/// the secret itself, before a later error can quote it as a path.
public final class SecretFileConverter implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    return new PathConverter().convert(requirePath(text));
  }

  /// Also requires that the file is readable, as [InputFile] does.
  public static final class Existing implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      return new InputFile().convert(requirePath(text));
    }
  }

  private static String requirePath(String text) {
    if (SecretFile.mayBeInline(text, Path.of(text))) {
      throw new TypeConversionException(SecretFile.FILE_EXPECTED);
    }
    return text;
  }
}
