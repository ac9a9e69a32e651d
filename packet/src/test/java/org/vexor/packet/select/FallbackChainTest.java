package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.xdp.device.DeviceMode;

final class FallbackChainTest {
  private static final Selection AUTO = Selection.automatic(Endpoint.loopback(0));

  private final List<Backend> attemptedBackends = new ArrayList<>();

  /// Returns a candidate that claims to be `backend` but opens JDK sockets.
  private Candidate workingCandidate(Backend backend) {
    return new FakeCandidate(backend, true);
  }

  private Candidate failingCandidate(Backend backend) {
    return new FakeCandidate(backend, false);
  }

  /// A candidate that records each attempt to open it. If it works, it predicts the arbitrary mode
  /// "memory". Otherwise it reports the reason "no BACKEND" and the fix "buy BACKEND".
  private final class FakeCandidate implements Candidate {
    private final Backend backend;
    private final boolean works;

    FakeCandidate(Backend backend, boolean works) {
      this.backend = backend;
      this.works = works;
    }

    @Override
    public Backend backend() {
      return backend;
    }

    @Override
    public Prospect prospect(Selection selection) {
      return works
          ? new Prospect.Open(backend, "memory")
          : new Prospect.Closed(backend, "no " + backend, "buy " + backend);
    }

    @Override
    public Opened open(Selection selection) {
      attemptedBackends.add(backend);
      if (!works) {
        throw new PortException("no " + backend, "buy " + backend);
      }
      return new Opened(new ChannelEngine(selection.engine()));
    }
  }

  @Test
  void usesFirstWorkingBackendAndReportsFailedOnes() {
    FallbackChain chain =
        new FallbackChain(
            List.of(
                failingCandidate(Backend.AF_XDP),
                failingCandidate(Backend.IO_URING),
                workingCandidate(Backend.UDP)));
    try (PacketEngine engine = chain.open(AUTO)) {
      assertEquals(
          List.of(
              new Attempt(Backend.AF_XDP, "no AF_XDP", "buy AF_XDP"),
              new Attempt(Backend.IO_URING, "no IO_URING", "buy IO_URING"),
              Attempt.inUse(Backend.UDP)),
          engine.report().attempts());
    }
  }

  @Test
  void stopsAtFirstWorkingBackend() {
    FallbackChain chain =
        new FallbackChain(
            List.of(workingCandidate(Backend.IO_URING), workingCandidate(Backend.UDP)));
    chain.open(AUTO).close();
    assertEquals(List.of(Backend.IO_URING), attemptedBackends);
  }

  @Test
  void triesOnlyRequestedBackend() {
    FallbackChain chain =
        new FallbackChain(
            List.of(
                workingCandidate(Backend.AF_XDP),
                failingCandidate(Backend.IO_URING),
                workingCandidate(Backend.UDP)));
    PortException error =
        assertThrows(
            PortException.class,
            () -> chain.open(AUTO.withPreference(BackendPreference.IO_URING)).close());
    assertEquals("io_uring cannot be used: no IO_URING", error.outcome());
    assertEquals("buy IO_URING", error.remedy());
    assertEquals(List.of(Backend.IO_URING), attemptedBackends);
    try (PacketEngine engine = chain.open(AUTO.withPreference(BackendPreference.UDP))) {
      assertEquals("not tried, udp was requested", engine.report().attempts().getFirst().outcome());
    }
    Selection chosen = AUTO.withPreference(BackendPreference.UDP, "no NIC").withBusyPoll(0);
    try (PacketEngine engine = chain.open(chosen)) {
      assertEquals("not tried, no NIC", engine.report().attempts().getFirst().outcome());
    }
  }

  @Test
  void reportsBothAttemptsOfSameBackendInOrder() {
    FallbackChain chain =
        new FallbackChain(List.of(failingCandidate(Backend.UDP), workingCandidate(Backend.UDP)));
    try (PacketEngine engine = chain.open(AUTO)) {
      assertEquals(
          List.of(new Attempt(Backend.UDP, "no UDP", "buy UDP"), Attempt.inUse(Backend.UDP)),
          engine.report().attempts());
    }
  }

  /// If the engine's own report changes at run time, as it does after a fallback from AF_XDP, the
  /// selected engine reports the new state together with the attempts that failed at startup.
  @Test
  void reportReflectsRuntimeFallback() {
    var reportHolder =
        new Object() {
          BackendReport currentReport =
              new BackendReport(
                  Backend.AF_XDP, "native", Instant.EPOCH, List.of(Attempt.inUse(Backend.AF_XDP)));
        };
    try (PacketEngine inner = new ChannelEngine(EngineOptions.DEFAULT);
        PacketEngine engine =
            new SelectedEngine(
                new ReportingEngine(inner, () -> reportHolder.currentReport),
                List.of(new Attempt(Backend.IO_URING, "EPERM", "sysctl")),
                DeviceMode.AUTO)) {
      assertEquals(Backend.AF_XDP, engine.report().backend());
      var xdpFailure = new Attempt(Backend.AF_XDP, "link down", "ip link set dev v0 up");
      reportHolder.currentReport =
          new BackendReport(
              Backend.UDP,
              "recvmmsg",
              Instant.EPOCH.plusSeconds(9),
              List.of(xdpFailure, Attempt.inUse(Backend.UDP)));
      BackendReport report = engine.report();
      assertEquals(Backend.UDP, report.backend());
      assertEquals(Instant.EPOCH.plusSeconds(9), report.since());
      assertEquals(
          List.of(
              xdpFailure,
              new Attempt(Backend.IO_URING, "EPERM", "sysctl"),
              Attempt.inUse(Backend.UDP)),
          report.attempts());
    }
  }

  @Test
  void predictsResultsWithoutOpeningBackends() {
    FallbackChain chain =
        new FallbackChain(List.of(failingCandidate(Backend.AF_XDP), workingCandidate(Backend.UDP)));
    assertEquals(
        List.of(
            new Prospect.Closed(Backend.AF_XDP, "no AF_XDP", "buy AF_XDP"),
            new Prospect.Open(Backend.UDP, "memory")),
        chain.prospects(AUTO));
    assertEquals(
        List.of(new Prospect.Open(Backend.UDP, "memory")),
        chain.prospects(AUTO.withPreference(BackendPreference.UDP)));
    assertEquals(List.of(), attemptedBackends);
  }
}
