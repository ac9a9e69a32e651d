package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.PortException;

/// Tests which receive queues AF_XDP may use on a NIC that it may have to share with a Solana
/// validator. The arguments of `available` are all queue IDs, the number of active queues, the
/// queues that another AF_XDP socket is bound to, whether the NIC is physical, and the validator on
/// this host, if any.
final class QueueSharingTest {
  private static final List<Integer> FOUR_QUEUES = List.of(0, 1, 2, 3);

  @Test
  void skipsQueueZeroOfPhysicalNicAndBoundQueues() {
    assertEquals(
        FOUR_QUEUES, QueueSharing.available(FOUR_QUEUES, 4, List.of(), false, Optional.empty()));
    assertEquals(
        List.of(1, 3), QueueSharing.available(FOUR_QUEUES, 4, List.of(2), true, Optional.empty()));
  }

  @Test
  void reservesQueueZeroForValidatorThatHasNotStartedYet(@TempDir Path root) throws IOException {
    // An enabled systemd unit identifies the validator, although no process is running.
    Path units =
        Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
    Files.writeString(
        units.resolve("sol.service"), "[Service]\nExecStart=/home/sol/bin/validator.sh\n");
    Optional<LocalValidator> validator = LocalValidator.find(root);
    assertEquals(
        // Only two queues are active, but the result includes those that may become active.
        List.of(1, 2, 3), QueueSharing.available(FOUR_QUEUES, 2, List.of(), false, validator));
    assertThrows(
        PortException.class,
        () -> QueueSharing.available(FOUR_QUEUES, 1, List.of(), false, validator));
  }

  @Test
  void rejectsInterfaceIfValidatorNeedsItsOwnXdpProgram(@TempDir Path root) throws IOException {
    Path cmdlineFile = Files.createDirectories(root.resolve("proc/7")).resolve("cmdline");
    // A process that has the executable only as an argument is not a validator.
    Files.writeString(cmdlineFile, "less\0/bin/agave-validator\0");
    assertEquals(Optional.empty(), LocalValidator.find(root));
    // In zero-copy mode, the Agave validator attaches its own XDP program.
    Files.writeString(cmdlineFile, "/bin/agave-validator\0--xdp-zero-copy\0");
    Optional<LocalValidator> validator = LocalValidator.find(root);
    assertThrows(
        PortException.class,
        () -> QueueSharing.available(FOUR_QUEUES, 4, List.of(), true, validator));
  }

  @ParameterizedTest
  @CsvSource({"--no-xdp-zero-copy, false", "--experimental-retransmit-xdp-zero-copy, true"})
  void agaveNeedsItsOwnXdpProgramOnlyForZeroCopy(
      String flag, boolean needsProgram, @TempDir Path root) throws IOException {
    Path process = Files.createDirectories(root.resolve("proc/7"));
    Files.writeString(process.resolve("cmdline"), "/bin/agave-validator\0" + flag + "\0");
    assertEquals(needsProgram, LocalValidator.find(root).orElseThrow().needsProgram());
  }
}
