package org.vexor.packet.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.host.ContainerSigns;
import org.vexor.linux.host.KernelVersion;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.linux.process.ProcessStatus.Seccomp;
import org.vexor.linux.process.ResourceLimit;

final class XdpSizesTest {
  private static final long CAP_IPC_LOCK = 1L << 14;
  private static final long UNLIMITED = -1;
  private static final long LARGE_HEAP_BYTES = 2L << 30;

  @ParameterizedTest
  @CsvSource({
    "16384,   1, true,   40960, 32768",
    "24576,   1, true,   49152, 32768",
    "16384,   4, true,   40960,  8192",
    "16384,   8, true,   40960,  4096",
    "16384,   9, true,   18432,  2048",
    "24576,   9, true,   49152,  4096",
    "24576,  10, true,   24576,  2048",
    "16384,  64, true,  131072,  2048",
    "16384, 256, true,  262144,  2048",
    "16384,   1, false,  16384,  8192",
    "24576,   1, false,  24576,  8192",
    "16384,   4, false,  16384,  2048",
    " 4096,   1, true,    4096,  2048"
  })
  void onlyAHighRateEngineGetsLongRings(
      int requested, int queues, boolean allowsLongRings, int frames, int ringEntries) {
    assertEquals(
        new XdpSizes(frames, ringEntries), XdpSizes.of(requested, queues, allowsLongRings));
  }

  @Test
  void longRingsNeedRamUnlimitedLockedMemoryAndLinux64() {
    assertTrue(XdpSizes.allowsLongRings(host(CAP_IPC_LOCK, 0, "6.4.0"), LARGE_HEAP_BYTES));
    assertTrue(XdpSizes.allowsLongRings(host(0, UNLIMITED, "7.0.0"), LARGE_HEAP_BYTES));
    assertFalse(XdpSizes.allowsLongRings(host(0, 64 << 20, "7.0.0"), LARGE_HEAP_BYTES));
    assertFalse(XdpSizes.allowsLongRings(host(0, UNLIMITED, "6.1.0"), LARGE_HEAP_BYTES));
    assertFalse(XdpSizes.allowsLongRings(host(0, UNLIMITED, "7.0.0"), 1L << 30));
  }

  private static Privileges host(long capabilities, long lockedBytes, String kernel) {
    return new Privileges(
        new ProcessStatus(capabilities, capabilities, 0, capabilities, Seccomp.OFF, false),
        1000,
        new ContainerSigns(List.of(), Optional.of(false)),
        new ResourceLimit(lockedBytes, lockedBytes),
        KernelVersion.parse(kernel));
  }
}
