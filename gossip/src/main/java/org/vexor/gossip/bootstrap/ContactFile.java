package org.vexor.gossip.bootstrap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.vexor.base.DurableFile;
import org.vexor.base.text.UserFile;
import org.vexor.gossip.crds.CrdsReader;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.GossipRefusal;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;

/// Persists contact infos across restarts in the format of Agave's `contact-info.bin`: a u64 count
/// followed by serialized CRDS values. Does not verify signatures.
public final class ContactFile {
  /// The serialized size of the smallest CRDS value.
  private static final int MIN_VALUE_BYTES = 115;

  private static final int MAXIMUM_VALUES = 1 << 17;

  private ContactFile() {}

  /// The result of reading a file.
  public sealed interface Reading {
    /// The file was valid.
    record Read(List<CrdsValue> values) implements Reading {
      public Read {
        values = List.copyOf(values);
      }
    }

    /// The file is corrupt.
    record Refused(GossipRefusal reason) implements Reading {}
  }

  /// Replaces the file atomically.
  ///
  /// @throws IOException if it cannot be written
  public static void write(Path file, List<CrdsValue> values) throws IOException {
    byte[] bytes = new byte[8 + values.stream().mapToInt(CrdsValue::length).sum()];
    var out = new WireWriter(bytes);
    out.vecLength(values.size());
    values.forEach(value -> value.write(out));
    DurableFile.replace(file, bytes);
  }

  /// Reads and decodes the file.
  ///
  /// @throws IOException if it is missing, unreadable or larger than 64 MiB
  public static Reading read(Path file) throws IOException {
    try {
      return parse(UserFile.CLUSTER_DATA.bytes(file));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Decodes the contents of a contact file.
  static Reading parse(byte[] bytes) {
    var in = new WireReader(bytes);
    var reader = new CrdsReader();
    int count = in.vecLength(MIN_VALUE_BYTES, MAXIMUM_VALUES);
    var values = new ArrayList<CrdsValue>(count);
    for (int i = 0; i < count && in.ok(); i++) {
      values.add(reader.readValue(in, bytes));
    }
    in.expectEnd();
    return in.ok() ? new Reading.Read(values) : new Reading.Refused(reader.refusal(in));
  }
}
