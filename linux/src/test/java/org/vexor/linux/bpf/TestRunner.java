package org.vexor.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Runs an XDP program on synthetic frames with BPF_PROG_TEST_RUN. It reuses its buffers, so a
/// million frames take only seconds. Not thread-safe.
public final class TestRunner implements AutoCloseable {
  /// The kernel rejects frames shorter than an Ethernet header.
  public static final int MIN_FRAME_BYTES = 14;

  /// The longest frame that fits in the kernel's test page with its headroom and tailroom.
  public static final int MAX_FRAME_BYTES = 3000;

  private final Arena arena = Arena.ofConfined();
  private final MemorySegment attribute = arena.allocate(Bpf.ATTRIBUTE_BYTES, Long.BYTES);
  private final MemorySegment frame = arena.allocate(MAX_FRAME_BYTES, Long.BYTES);

  /// @param program closed by the caller
  public TestRunner(BpfProgram program) {
    attribute.set(JAVA_INT, Bpf.TestRun.PROG_FD, program.file().number());
    attribute.set(JAVA_LONG, Bpf.TestRun.DATA_IN, frame.address());
  }

  /// Runs the program on a frame, and returns the XDP action (2 is XDP_PASS, 4 is XDP_REDIRECT) or
  /// `-errno`.
  public int run(byte[] bytes, int length) {
    MemorySegment.copy(bytes, 0, frame, JAVA_BYTE, 0, length);
    attribute.set(JAVA_INT, Bpf.TestRun.DATA_SIZE_IN, length);
    // The kernel stored the last output size here, and would read it as the output buffer's size.
    attribute.set(JAVA_INT, Bpf.TestRun.DATA_SIZE_OUT, 0);
    attribute.set(JAVA_INT, Bpf.TestRun.REPEAT, 1);
    long result = Bpf.call(Bpf.BPF_PROG_TEST_RUN, attribute);
    return result < 0 ? (int) result : attribute.get(JAVA_INT, Bpf.TestRun.RETVAL);
  }

  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
