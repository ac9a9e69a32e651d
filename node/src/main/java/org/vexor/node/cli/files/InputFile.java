package org.vexor.node.cli.files;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import org.vexor.base.text.UserFile;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A picocli converter for the path of an input file. It fails during argument parsing if the file
/// is missing or unreadable.
public final class InputFile implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    Path file = new PathConverter().convert(text);
    try {
      FileSystems.getDefault().provider().checkAccess(file, AccessMode.READ);
      return file;
    } catch (IOException e) {
      throw new TypeConversionException(text + ": " + UserFile.reason(e));
    }
  }
}
