package org.vexor.node.cli.files;

import java.nio.file.Path;
import org.vexor.node.settings.SecretFile;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Like [InputFile], but its error does not quote a value that may be the secret itself.
public final class SecretFileConverter implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    if (SecretFile.mayBeInline(text, Path.of(text))) {
      throw new TypeConversionException(SecretFile.FILE_EXPECTED);
    }
    return new InputFile().convert(text);
  }
}
