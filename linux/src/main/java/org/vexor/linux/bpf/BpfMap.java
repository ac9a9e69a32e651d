package org.vexor.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// A BPF map, accessed with raw key and value bytes. Each operation is a system call and allocates,
/// so it is not for the packet path.
///
/// Thread-safe. A loaded program keeps its own reference, so the map outlives [#close].
public final class BpfMap implements AutoCloseable {
  private static final String REMEDY =
      "run as root or with CAP_BPF (or sysctl kernel.unprivileged_bpf_disabled=0);"
          + " before Linux 5.11 also raise the locked memory limit (ulimit -l)";

  /// The supported map types.
  public enum Type {
    HASH(1),
    /// Indexed by u32. All entries always exist, and start as zero.
    ARRAY(2),
    /// Longest prefix match. A key is a u32 prefix length in bits, followed by the data.
    LPM_TRIE(11),
    /// AF_XDP sockets by queue; 4-byte keys and values.
    XSKMAP(17);

    private final int number;

    Type(int number) {
      this.number = number;
    }
  }

  private static final int BPF_F_NO_PREALLOC = 1;
  private static final int BPF_F_MMAPABLE = 1 << 10;

  private final FileDescriptor file;
  private final int keyBytes;
  private final int valueBytes;

  private BpfMap(FileDescriptor file, int keyBytes, int valueBytes) {
    this.file = file;
    this.keyBytes = keyBytes;
    this.valueBytes = valueBytes;
  }

  /// Creates an empty map.
  ///
  /// @param name shown by bpftool; up to 15 characters
  /// @throws org.vexor.linux.KernelException EPERM without CAP_BPF
  public static BpfMap create(
      Type type, int keyBytes, int valueBytes, int maxEntries, String name) {
    // An LPM trie cannot be preallocated.
    return create(
        type,
        keyBytes,
        valueBytes,
        maxEntries,
        name,
        type == Type.LPM_TRIE ? BPF_F_NO_PREALLOC : 0);
  }

  /// Creates an ARRAY whose values can be memory-mapped through [#file] (Linux 5.5).
  public static BpfMap createMappable(int valueBytes, int entries, String name) {
    return create(Type.ARRAY, Integer.BYTES, valueBytes, entries, name, BPF_F_MMAPABLE);
  }

  private static BpfMap create(
      Type type, int keyBytes, int valueBytes, int maxEntries, String name, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attribute = arena.allocate(Bpf.ATTRIBUTE_BYTES, Long.BYTES);
      attribute.set(JAVA_INT, Bpf.MapCreate.TYPE, type.number);
      attribute.set(JAVA_INT, Bpf.MapCreate.KEY_SIZE, keyBytes);
      attribute.set(JAVA_INT, Bpf.MapCreate.VALUE_SIZE, valueBytes);
      attribute.set(JAVA_INT, Bpf.MapCreate.MAX_ENTRIES, maxEntries);
      attribute.set(JAVA_INT, Bpf.MapCreate.FLAGS, flags);
      Bpf.putName(attribute, Bpf.MapCreate.NAME, name);
      String what = "bpf map " + name + " (" + type + ", " + maxEntries + " entries)";
      long result = Bpf.call(Bpf.BPF_MAP_CREATE, attribute);
      long number = Syscall.BPF.check(result, what, result == -Errno.EPERM ? REMEDY : "");
      return new BpfMap(FileDescriptor.own(number, what), keyBytes, valueBytes);
    }
  }

  /// Returns the map's descriptor, which remains owned by this object.
  public FileDescriptor file() {
    return file;
  }

  /// Inserts or updates an entry.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG if the map is full or the index is out of range
  public void put(byte[] key, byte[] value) {
    Syscall.BPF.check(
        element(Bpf.BPF_MAP_UPDATE_ELEM, key, value), "setting an entry of " + file, "");
  }

  /// Inserts or updates an entry with a u32 key and value, as in an XSKMAP.
  public void put(int key, int value) {
    put(littleEndian(key), littleEndian(value));
  }

  /// Returns the value for `key`, if present.
  public Optional<byte[]> get(byte[] key) {
    byte[] value = new byte[valueBytes];
    long result = element(Bpf.BPF_MAP_LOOKUP_ELEM, key, value);
    if (result == -Errno.ENOENT) {
      return Optional.empty();
    }
    Syscall.BPF.check(result, "reading an entry of " + file);
    return Optional.of(value);
  }

  /// Removes an entry and returns whether it existed. An XSKMAP reports true for any valid index,
  /// and array entries cannot be removed.
  public boolean remove(byte[] key) {
    long result = element(Bpf.BPF_MAP_DELETE_ELEM, key, new byte[valueBytes]);
    if (result == -Errno.ENOENT) {
      return false;
    }
    Syscall.BPF.check(result, "removing an entry of " + file);
    return true;
  }

  /// Removes the entry with a u32 key and returns whether it existed.
  public boolean remove(int key) {
    return remove(littleEndian(key));
  }

  private long element(int command, byte[] key, byte[] value) {
    if (key.length != keyBytes || value.length != valueBytes) {
      throw new IllegalArgumentException(
          "%s takes keys of %d and values of %d bytes, not %d and %d"
              .formatted(file, keyBytes, valueBytes, key.length, value.length));
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attribute = arena.allocate(Bpf.ATTRIBUTE_BYTES, Long.BYTES);
      MemorySegment keyCopy = arena.allocateFrom(JAVA_BYTE, key);
      MemorySegment valueCopy = arena.allocateFrom(JAVA_BYTE, value);
      attribute.set(JAVA_INT, Bpf.Element.MAP_FD, file.number());
      attribute.set(JAVA_LONG, Bpf.Element.KEY, keyCopy.address());
      if (command != Bpf.BPF_MAP_DELETE_ELEM) {
        attribute.set(JAVA_LONG, Bpf.Element.VALUE, valueCopy.address());
      }
      long result = Bpf.call(command, attribute);
      MemorySegment.copy(valueCopy, JAVA_BYTE, 0, value, 0, value.length);
      return result;
    }
  }

  private static byte[] littleEndian(int value) {
    return new byte[] {
      (byte) value, (byte) (value >>> 8), (byte) (value >>> 16), (byte) (value >>> 24)
    };
  }

  @Override
  public void close() {
    file.close();
  }
}
