package org.vexor.node.cli.ledger;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// An inclusive range of slots, as given on the command line.
record SlotSpan(long first, long last) {
  static final SlotSpan ALL = new SlotSpan(0, Long.MAX_VALUE);

  /// Reads `SLOT` or `FIRST-LAST`.
  static final class Converter implements ITypeConverter<SlotSpan> {
    @Override
    public SlotSpan convert(String text) {
      String[] bounds = text.split("-", -1);
      try {
        long first = Long.parseLong(bounds[0]);
        long last = bounds.length == 1 ? first : Long.parseLong(bounds[1]);
        if (bounds.length <= 2 && first <= last) {
          return new SlotSpan(first, last);
        }
      } catch (NumberFormatException e) {
        // Fall through to the TypeConversionException below.
      }
      throw new TypeConversionException("'" + text + "' is neither a slot nor FIRST-LAST");
    }
  }
}
