package org.vexor.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Creates mmap(2) mappings owned by an arena. Closing the arena unmaps them, and later access
/// throws instead of crashing the process.
public final class MappedMemory {
  public static final int PROT_READ = 1;
  public static final int PROT_WRITE = 2;
  public static final int MAP_SHARED = 0x01;
  public static final int MAP_PRIVATE = 0x02;
  public static final int MAP_ANONYMOUS = 0x20;
  public static final int MAP_POPULATE = 0x8000;
  public static final int MAP_HUGETLB = 0x40000;

  /// Selects 2 MiB pages: log2 of the size, shifted by MAP_HUGE_SHIFT.
  public static final int MAP_HUGE_2MB = 21 << 26;

  /// The size of a huge page.
  public static final long HUGE_PAGE_BYTES = 1L << 21;

  private static final int MADV_HUGEPAGE = 14;
  private static final int MADV_NOHUGEPAGE = 15;

  /// The smallest page size.
  private static final int PAGE_BYTES = 4096;

  private MappedMemory() {}

  /// Creates a shared read-write mapping of a file, such as a socket's ring.
  ///
  /// @param arena unmaps the memory when it is closed
  /// @throws KernelException if mmap fails
  public static MemorySegment mapShared(Arena arena, FileDescriptor file, long bytes, long offset) {
    return map(
        arena,
        bytes,
        MAP_SHARED | MAP_POPULATE,
        file.number(),
        offset,
        bytes + " bytes of " + file + " at offset 0x" + Long.toHexString(offset));
  }

  /// Maps `bytes` of zeroed, resident memory, in transparent huge pages where possible.
  ///
  /// @param bytes a multiple of the page size
  /// @throws KernelException if `mmap` fails
  public static MemorySegment mapAnonymous(Arena arena, long bytes) {
    // Only aligned ranges become huge pages, and only if they are advised before the first access.
    long slack = bytes >= HUGE_PAGE_BYTES ? HUGE_PAGE_BYTES : 0;
    MemorySegment mapping = mapOnDemand(arena, bytes + slack);
    MemorySegment segment =
        slack == 0 ? mapping : mapping.asSlice(-mapping.address() & (slack - 1), bytes);
    // A kernel without transparent huge pages returns EINVAL, which is harmless.
    long _ = Syscall.MADVISE.call(segment.address(), bytes, MADV_HUGEPAGE);
    for (long offset = 0; offset < bytes; offset += PAGE_BYTES) {
      segment.set(ValueLayout.JAVA_BYTE, offset, (byte) 0);
    }
    return segment;
  }

  /// Maps `bytes` of zeroed memory whose pages become resident when they are first written.
  ///
  /// @throws KernelException if `mmap` fails
  public static MemorySegment mapOnDemand(Arena arena, long bytes) {
    return map(arena, bytes, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0, bytes + " bytes of memory");
  }

  /// Like [#mapOnDemand], for packet buffers. Those above a page are mostly unused, so they get no
  /// transparent huge pages, which would make all of them resident.
  public static MemorySegment mapFrames(Arena arena, int frames, int frameBytes) {
    MemorySegment segment = mapOnDemand(arena, (long) frames * frameBytes);
    if (frameBytes > PAGE_BYTES) {
      long _ = Syscall.MADVISE.call(segment.address(), segment.byteSize(), MADV_NOHUGEPAGE);
    }
    return segment;
  }

  /// Maps zeroed, fully populated memory in 2 MiB huge pages.
  ///
  /// @param bytes a multiple of [#HUGE_PAGE_BYTES]
  /// @throws KernelException ENOMEM if too few huge pages are free (vm.nr_hugepages) or the
  ///   cgroup's hugetlb.2MB.max is too low, as in a Kubernetes pod that requests none
  public static MemorySegment mapHuge(Arena arena, long bytes) {
    String what = bytes + " bytes in huge pages";
    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE | MAP_HUGETLB | MAP_HUGE_2MB;
    long address = address(bytes, flags, -1, 0, what);
    if (!isResident(address, bytes)) {
      // mmap succeeded without populating the pages, so touching one would raise SIGBUS.
      long _ = Syscall.MUNMAP.call(address, bytes);
      throw new KernelException(
          "mmap",
          Errno.ENOMEM,
          what,
          "request hugepages-2Mi for the pod, or raise hugetlb.2MB.max");
    }
    return segment(arena, address, bytes);
  }

  private static boolean isResident(long address, long bytes) {
    try (Arena scratch = Arena.ofConfined()) {
      MemorySegment vector = scratch.allocate(1);
      boolean resident = true;
      // One byte per huge page is enough, and has one entry in the vector for any base page size.
      for (long offset = 0; resident && offset < bytes; offset += HUGE_PAGE_BYTES) {
        resident =
            Syscall.MINCORE.call(address + offset, 1, vector.address()) == 0
                && (vector.get(ValueLayout.JAVA_BYTE, 0) & 1) != 0;
      }
      return resident;
    }
  }

  private static MemorySegment map(
      Arena arena, long bytes, int flags, int file, long offset, String what) {
    return segment(arena, address(bytes, flags, file, offset, what), bytes);
  }

  private static long address(long bytes, int flags, int file, long offset, String what) {
    String remedy =
        (flags & MAP_HUGETLB) == 0 ? "" : "sysctl -w vm.nr_hugepages=" + bytes / HUGE_PAGE_BYTES;
    return Syscall.MMAP.check(
        Syscall.MMAP.call(0, bytes, PROT_READ | PROT_WRITE, flags, file, offset), what, remedy);
  }

  private static MemorySegment segment(Arena arena, long address, long bytes) {
    return MemorySegment.ofAddress(address)
        .reinterpret(bytes, arena, mapping -> Syscall.MUNMAP.call(mapping.address(), bytes));
  }
}
