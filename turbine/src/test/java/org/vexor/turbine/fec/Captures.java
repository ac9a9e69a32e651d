package org.vexor.turbine.fec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;

/// Loads the shreds of capture fixtures.
public final class Captures {
  private Captures() {}

  /// Returns the datagrams of the capture that [Fixtures#solana] resolves.
  public static List<byte[]> read(String name) {
    try {
      List<byte[]> datagrams = new ArrayList<>();
      if (CaptureReader.read(Fixtures.solana(name), datagrams::add)
          instanceof Capture.NotRecognised failure) {
        throw new IllegalStateException(failure.message());
      }
      return List.copyOf(datagrams);
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }
}
