package org.vexor.node.cli;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import org.vexor.runtime.io.FileFailure;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The name of a file that a command reads: one that is not there, or closed to us, is told before
/// anything is started.
final class InputFile implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    Path file = Path.of(text);
    try {
      FileSystems.getDefault().provider().checkAccess(file, AccessMode.READ);
      return file;
    } catch (IOException e) {
      throw new TypeConversionException(text + ": " + FileFailure.why(e));
    }
  }
}
