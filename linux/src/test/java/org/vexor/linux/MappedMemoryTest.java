package org.vexor.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Test;

final class MappedMemoryTest {
  private static final long BYTES = 3 * MappedMemory.HUGE_PAGE_BYTES + 65_536;

  @Test
  void anonymousMemoryIsResidentAndAlignedForHugePages() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = MappedMemory.mapAnonymous(arena, BYTES);
      assertEquals(BYTES, memory.byteSize());
      assertEquals(0, memory.address() % MappedMemory.HUGE_PAGE_BYTES);
      assertTrue(isResident(memory, 0) && isResident(memory, BYTES - 65_536));
    }
  }

  @Test
  void onDemandMemoryBecomesResidentWhenWritten() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = MappedMemory.mapOnDemand(arena, BYTES);
      long middle = BYTES / 2 & -65_536;
      assertFalse(isResident(memory, middle));
      memory.set(ValueLayout.JAVA_BYTE, middle, (byte) 1);
      assertTrue(isResident(memory, middle));
    }
  }

  private static boolean isResident(MemorySegment memory, long offset) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment page = arena.allocate(1);
      assertEquals(0, Syscall.MINCORE.call(memory.address() + offset, 1, page.address()));
      return (page.get(ValueLayout.JAVA_BYTE, 0) & 1) != 0;
    }
  }
}
