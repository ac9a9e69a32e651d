package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.Syscall;

/// The capabilities of an executable, as written by `setcap` to its `security.capability` attribute
/// (struct vfs_cap_data in linux/capability.h).
///
/// @param permitted the permitted mask; see [Capability#in]
/// @param inheritable the inheritable mask
/// @param effective whether the permitted capabilities become effective on exec
public record FileCapabilities(long permitted, long inheritable, boolean effective) {
  private static final String ATTRIBUTE = "security.capability";

  /// struct vfs_ns_cap_data: magic_etc, two pairs of permitted and inheritable, rootid.
  private static final int MAX_BYTES = 24;

  private static final int FLAG_EFFECTIVE = 1;
  private static final int MIN_BYTES = 20;

  /// Reads a file's capabilities; empty if it has none. Needs no privileges.
  ///
  /// @throws org.vexor.linux.KernelException ENOENT if the file does not exist, EACCES if a parent
  ///   directory is not searchable
  public static Optional<FileCapabilities> of(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment data = arena.allocate(MAX_BYTES, Integer.BYTES);
      long result =
          Syscall.GETXATTR.call(
              arena.allocateFrom(file.toString()).address(),
              arena.allocateFrom(ATTRIBUTE).address(),
              data.address(),
              MAX_BYTES);
      if (result == -Errno.ENODATA || result == -Errno.EOPNOTSUPP) {
        return Optional.empty();
      }
      Syscall.GETXATTR.check(result, "reading the capabilities of " + file);
      return parse(data.asSlice(0, result).toArray(JAVA_BYTE));
    }
  }

  /// Parses the attribute; empty if it is too short, as is the format before Linux 2.6.25.
  static Optional<FileCapabilities> parse(byte[] value) {
    if (value.length < MIN_BYTES) {
      return Optional.empty();
    }
    MemorySegment data = MemorySegment.ofArray(value);
    return Optional.of(
        new FileCapabilities(mask(data, 4), mask(data, 8), (word(data, 0) & FLAG_EFFECTIVE) != 0));
  }

  private static long mask(MemorySegment data, long offset) {
    return Integer.toUnsignedLong(word(data, offset))
        | Integer.toUnsignedLong(word(data, offset + 8)) << 32;
  }

  private static int word(MemorySegment data, long offset) {
    return data.get(JAVA_INT.withByteAlignment(1), offset);
  }
}
