package org.vexor.packet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.testkit.Await;

/// The tests that every [PacketEngine] must pass. A subclass supplies two engines that can reach
/// each other: the *near* engine on the first host and the *far* engine on the second.
public abstract class PacketPortContract {
  /// 64 receive buffers (frames) per engine, and a send queue of 32 datagrams per port.
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(64, 32);

  private PacketEngine near;
  private PacketEngine far;

  /// The payloads that [#collect] has recorded, in order of arrival.
  private final List<byte[]> received = new ArrayList<>();

  /// The source address of each payload in [#received].
  private final List<Endpoint> sources = new ArrayList<>();

  /// Creates an engine on the first host.
  protected abstract PacketEngine nearEngine(EngineOptions options);

  /// Creates an engine on the second host, which may be the same host.
  protected abstract PacketEngine farEngine(EngineOptions options);

  /// Returns an address that the first host can bind, with port 0.
  protected abstract Endpoint nearAddress();

  /// Returns an address that the second host can bind, with port 0.
  protected abstract Endpoint farAddress();

  /// Returns the addresses of the second host that the tests use, with port 0. The first host must
  /// be able to reach each of them.
  protected List<Endpoint> farAddresses() {
    return List.of(farAddress());
  }

  /// Returns whether the backend supports ports that are bound to the wildcard address.
  protected boolean supportsWildcardBind() {
    return true;
  }

  /// Returns the backend that the report must name.
  protected abstract Backend backend();

  @BeforeEach
  void openEngines() {
    near = nearEngine(OPTIONS);
    far = farEngine(OPTIONS);
  }

  @AfterEach
  void closeEngines() {
    near.close();
    far.close();
  }

  @Test
  void deliversPayloadAndSource() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    byte[] payload = bytes(100, 1);
    assertTrue(send(sender, payload, receiver.localEndpoint()));
    drive(() -> received.size() == 1);
    assertArrayEquals(payload, received.get(0));
    assertEquals(sender.localEndpoint(), sources.get(0));
  }

  /// The kernel enables timestamps asynchronously, so the first datagrams may lack them.
  @Test
  void timestampsExcludeTheWaitForTheReceivingThread() {
    var timesNs = new ArrayList<Long>();
    PacketPort receiver =
        far.open(
            PortOptions.bind(supportsWildcardBind() ? farAddress().anyLocal() : farAddress()),
            (_, datagram) -> {
              assertEquals(farAddress().low(), datagram.targetLow());
              assertArrayEquals(bytes(100, 1), datagram.toByteArray());
              timesNs.add(datagram.receivedNs());
            });
    boolean isSupported = backend() != Backend.MEMORY && !(far instanceof ChannelEngine);
    assertEquals(isSupported, receiver.enableTimestamps());
    PacketPort sender = openSender();
    Endpoint to = farAddress().withPort(receiver.localEndpoint().port());
    int consecutive = 0;
    for (int round = 0; isSupported && consecutive < 10; round++) {
      assertTrue(round < 500, "datagrams have the time at which they were read");
      timesNs.clear();
      long sentNs = System.nanoTime();
      assertTrue(send(sender, bytes(100, 1), to));
      int _ = near.doWork();
      LockSupport.parkNanos(5_000_000);
      long readNs = System.nanoTime();
      drive(() -> !timesNs.isEmpty());
      assertTrue(timesNs.getFirst() - sentNs > 0, "arrived before it was sent");
      consecutive = timesNs.getFirst() - readNs < 0 ? consecutive + 1 : 0;
    }
  }

  @Test
  void preservesBoundariesFromEmptyToMaxPayload() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    int[] lengths = {0, 1, 2, 63, 64, 1203, 1228, 1232, sender.maxPayloadBytes()};
    for (int length : lengths) {
      assertTrue(send(sender, bytes(length, length), receiver.localEndpoint()));
    }
    drive(() -> received.size() == lengths.length);
    for (int i = 0; i < lengths.length; i++) {
      assertArrayEquals(bytes(lengths[i], lengths[i]), received.get(i));
    }
  }

  @Test
  void deliversTheLargestDatagramsBetweenSmallOnes() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    assertTrue(sender.maxPayloadBytes() >= EngineOptions.MAX_UDP_PAYLOAD_BYTES);
    int[] lengths = {65_507, 8192, 65_507, 100, 1473, 30_000, 1};
    for (int length : lengths) {
      assertTrue(send(sender, bytes(length, length), receiver.localEndpoint()));
    }
    drive(() -> received.size() == lengths.length);
    // On AF_XDP, fragments arrive through the kernel, so a small datagram can overtake them.
    assertEquals(
        List.of(65_507, 8192, 65_507, 30_000),
        received.stream().map(payload -> payload.length).filter(length -> length > 8000).toList());
    received.forEach(payload -> assertArrayEquals(bytes(payload.length, payload.length), payload));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void eachPortAccountsForABurstThatOverflows(int portCount) {
    var options = PortOptions.bind(farAddress()).withReceiveBufferBytes(16_384);
    List<PacketPort> receivers =
        Stream.generate(() -> far.open(options, (_, _) -> {})).limit(portCount).toList();
    PacketPort sender = openSender();
    for (PacketPort receiver : receivers) {
      assertTrue(send(sender, bytes(1, 1), receiver.localEndpoint()));
      drive(() -> receiver.counters().received() == 1);
    }
    for (int i = 0; i < 600; i++) {
      for (PacketPort receiver : receivers) {
        assertTrue(send(sender, bytes(1000 + i % 2, i), receiver.localEndpoint()));
        Await.drive(
            () -> "the queue is sent",
            () -> sender.queued() == 0,
            () -> {
              int _ = near.doWork();
            });
      }
    }
    for (PacketPort receiver : receivers) {
      TrafficCounters counters = receiver.counters();
      drive(() -> counters.received() + counters.totalDropped() == 601);
      // The simulated network has no socket buffer.
      assertEquals(backend() != Backend.MEMORY, counters.totalDropped() > 0);
    }
  }

  @Test
  void rejectsAndCountsOversizedPayload() {
    PacketPort sender = openSender();
    assertEquals(PacketPort.TOO_LARGE, sender.reserve(sender.maxPayloadBytes() + 1));
    assertEquals(1, sender.counters().dropped(DropReason.SEND_TOO_LARGE));
    assertEquals(0, sender.queued());
  }

  @Test
  void reportsFullQueueWithoutLosingDatagrams() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    int committed = 0;
    while (send(sender, bytes(64, committed), receiver.localEndpoint())) {
      committed++;
    }
    assertEquals(OPTIONS.sendFrames(), committed);
    assertEquals(PacketPort.FULL, sender.reserve(64));
    // `refusals` counts the reservations that failed because the queue was full.
    assertTrue(sender.counters().refusals() > 0);
    int expected = committed + 1;
    drive(() -> sender.queued() == 0);
    assertTrue(send(sender, bytes(64, committed), receiver.localEndpoint()));
    drive(() -> received.size() == expected);
    for (int i = 0; i < expected; i++) {
      assertArrayEquals(bytes(64, i), received.get(i));
    }
  }

  @Test
  void cancelledReservationSendsNothing() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    assertTrue(sender.reserve(10) >= 0);
    sender.cancel();
    assertEquals(0, sender.queued());
    assertTrue(send(sender, bytes(5, 5), receiver.localEndpoint()));
    drive(() -> received.size() == 1);
    assertArrayEquals(bytes(5, 5), received.get(0));
  }

  @Test
  void unbalancedReserveAndCommitThrow() {
    PacketPort sender = openSender();
    assertTrue(sender.reserve(10) >= 0);
    assertThrows(IllegalStateException.class, () -> sender.reserve(10));
    sender.cancel();
    // Commit one byte to 127.0.0.1:9 without a reservation.
    assertThrows(
        IllegalStateException.class, () -> sender.commit(1, 0, Endpoint.ipv4Low(0x7f000001), 9));
  }

  @Test
  void commitsLessThanReserved() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    long offset = sender.reserve(500);
    MemorySegment.copy(MemorySegment.ofArray(bytes(7, 7)), 0, sender.sendSegment(), offset, 7);
    Endpoint to = receiver.localEndpoint();
    sender.commit(7, to.high(), to.low(), to.port());
    drive(() -> received.size() == 1);
    assertArrayEquals(bytes(7, 7), received.get(0));
  }

  @Test
  void countsSentAndReceivedTraffic() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    for (int i = 0; i < 20; i++) {
      assertTrue(send(sender, bytes(30 + i, i), receiver.localEndpoint()));
    }
    drive(() -> received.size() == 20);
    assertEquals(20, sender.counters().sent());
    // The lengths are 30 + i, and the sum of i from 0 to 19 is 190.
    assertEquals(20 * 30 + 190, sender.counters().sentBytes());
    assertEquals(20, receiver.counters().received());
    assertEquals(20 * 30 + 190, receiver.counters().receivedBytes());
    assertEquals(20, far.counters().received());
    assertEquals(20, near.counters().sent());
  }

  @Test
  void repliesFromWithinHandler() {
    PacketPort echo =
        far.open(
            PortOptions.bind(farAddress()),
            (port, datagram) -> {
              long offset = port.reserve(datagram.length());
              assertTrue(offset >= 0);
              MemorySegment.copy(
                  datagram.segment(),
                  datagram.offset(),
                  port.sendSegment(),
                  offset,
                  datagram.length());
              port.commit(
                  datagram.length(),
                  datagram.sourceHigh(),
                  datagram.sourceLow(),
                  datagram.sourcePort());
            });
    PacketPort client = near.open(PortOptions.bind(nearAddress()), this::collect);
    assertTrue(send(client, bytes(333, 3), echo.localEndpoint()));
    drive(() -> received.size() == 1);
    assertArrayEquals(bytes(333, 3), received.get(0));
    assertEquals(echo.localEndpoint(), sources.get(0));
  }

  @Test
  void repliesFromRequestDestinationAddress() {
    var destinations = new ArrayList<Endpoint>();
    Endpoint bindAddress = supportsWildcardBind() ? farAddress().anyLocal() : farAddress();
    PacketPort echo =
        far.open(
            PortOptions.bind(bindAddress),
            (port, datagram) -> {
              destinations.add(new Endpoint(datagram.targetHigh(), datagram.targetLow(), 0));
              assertTrue(
                  port.send(
                      datagram.segment(), datagram.offset(), datagram.length(), datagram.source()));
            });
    PacketPort client = near.open(PortOptions.bind(nearAddress()), this::collect);
    List<Endpoint> serverAddresses = farAddresses();
    for (int round = 0; round < 3; round++) {
      for (Endpoint address : serverAddresses) {
        int expected = received.size() + 1;
        Endpoint to = address.withPort(echo.localEndpoint().port());
        assertTrue(send(client, bytes(33, round), to));
        drive(() -> received.size() == expected);
        assertEquals(to, sources.getLast());
        assertEquals(address.withPort(0), destinations.getLast());
      }
    }
  }

  @Test
  void sendsFromExplicitSourceAddress() {
    Endpoint bindAddress = supportsWildcardBind() ? farAddress().anyLocal() : farAddress();
    PacketPort receiver = near.open(PortOptions.bind(nearAddress()), this::collect);
    PacketPort sender = far.open(PortOptions.bind(bindAddress), (_, _) -> {});
    Endpoint to = receiver.localEndpoint();
    for (Endpoint from : farAddresses()) {
      int expected = received.size() + 1;
      assertTrue(sender.reserve(5) >= 0);
      sender.commit(5, to.high(), to.low(), to.port(), from.high(), from.low());
      drive(() -> received.size() == expected);
      assertEquals(from.withPort(sender.localEndpoint().port()), sources.getLast());
    }
    // A source address that is not local is ignored, and the default one is used instead.
    int expected = received.size() + 1;
    Endpoint nonLocal = Endpoint.parse(to.isIpv4() ? "192.0.2.7:0" : "[2001:db8::7]:0");
    assertTrue(sender.reserve(5) >= 0);
    sender.commit(5, to.high(), to.low(), to.port(), nonLocal.high(), nonLocal.low());
    drive(() -> received.size() == expected);
  }

  @Test
  void dropsDatagramsFromDisallowedSenders() {
    Endpoint client = nearAddress();
    // `high` and `low` are the halves of a 128-bit address, in which IPv4 is IPv4-mapped, so a
    // prefix of 128 bits matches exactly one address.
    Subnet clientOnly = new Subnet(client.high(), client.low(), 128);
    Subnet unrelatedSubnet = Subnet.parse(client.isIpv4() ? "198.51.100.0/24" : "2001:db8::/32");
    PortOptions options = PortOptions.bind(farAddress());
    PacketPort denyingPort = far.open(options.withSenders(List.of(unrelatedSubnet)), this::collect);
    PacketPort allowingPort =
        far.open(options.withSenders(List.of(unrelatedSubnet, clientOnly)), this::collect);
    PacketPort sender = openSender();
    assertTrue(send(sender, bytes(7, 1), denyingPort.localEndpoint()));
    assertTrue(send(sender, bytes(8, 2), allowingPort.localEndpoint()));
    drive(() -> received.size() == 1);
    assertArrayEquals(bytes(8, 2), received.getFirst());
    drive(() -> far.counters().dropped(DropReason.RECEIVE_NOT_ALLOWED) == 1);
    assertEquals(0, denyingPort.counters().received());
  }

  @Test
  void dispatchesToTheRightPort() {
    var counts = new int[8];
    var ports = new ArrayList<PacketPort>();
    for (int i = 0; i < counts.length; i++) {
      int index = i;
      ports.add(
          far.open(
              PortOptions.bind(farAddress()),
              (port, datagram) -> {
                assertEquals(index + 1, datagram.length());
                counts[index]++;
              }));
    }
    assertEquals(counts.length, far.ports().size());
    PacketPort sender = openSender();
    for (int i = 0; i < counts.length; i++) {
      assertTrue(send(sender, bytes(i + 1, i), ports.get(i).localEndpoint()));
    }
    drive(() -> Arrays.stream(counts).allMatch(count -> count == 1));
  }

  @Test
  void aRetainedFrameKeepsItsBytesUntilReleasedFromAnyThread() throws InterruptedException {
    // Each entry holds a retained frame's handle, and the offset and length of its payload.
    var retained = new ArrayList<long[]>();
    var segments = new ArrayList<MemorySegment>();
    PacketPort receiver =
        far.open(
            PortOptions.bind(farAddress()),
            (_, datagram) -> {
              long frame = datagram.retain();
              if (frame != Datagram.NOT_RETAINED && retained.size() < 8) {
                retained.add(new long[] {frame, datagram.offset(), datagram.length()});
                segments.add(datagram.segment());
              } else if (frame != Datagram.NOT_RETAINED) {
                far.release(frame);
              }
              collect(firstFarPort(), datagram);
            });
    PacketPort sender = openSender();
    int total = 10 * OPTIONS.receiveFrames();
    for (int i = 0; i < total; i++) {
      int expected = i + 1;
      assertTrue(send(sender, bytes(200, i), receiver.localEndpoint()));
      drive(() -> received.size() == expected);
    }
    assertEquals(8, retained.size());
    for (int i = 0; i < retained.size(); i++) {
      long[] frame = retained.get(i);
      byte[] retainedBytes =
          segments.get(i).asSlice(frame[1], frame[2]).toArray(ValueLayout.JAVA_BYTE);
      assertArrayEquals(bytes(200, i), retainedBytes);
    }
    Thread other = new Thread(() -> retained.forEach(frame -> far.release(frame[0])));
    other.start();
    other.join();
    assertTrue(send(sender, bytes(1, 1), receiver.localEndpoint()));
    drive(() -> received.size() == total + 1);
  }

  @Test
  void keepsReceivingWhenAllRetainableFramesAreRetained() {
    var frames = new ArrayList<Long>();
    var failedRetains = new int[1];
    PacketPort receiver =
        far.open(
            PortOptions.bind(farAddress()),
            (port, datagram) -> {
              long frame = datagram.retain();
              if (frame == Datagram.NOT_RETAINED) {
                failedRetains[0]++;
              } else {
                frames.add(frame);
              }
              collect(port, datagram);
            });
    PacketPort sender = openSender();
    int total = 2 * OPTIONS.receiveFrames();
    for (int i = 0; i < total; i++) {
      int expected = i + 1;
      assertTrue(send(sender, bytes(20, i), receiver.localEndpoint()));
      drive(() -> received.size() == expected);
    }
    assertTrue(failedRetains[0] > 0, "some calls of retain must fail");
    assertEquals(total, frames.size() + failedRetains[0]);
    frames.forEach(far::release);
    int failuresBeforeRelease = failedRetains[0];
    assertTrue(send(sender, bytes(20, 0), receiver.localEndpoint()));
    drive(() -> received.size() == total + 1);
    assertEquals(failuresBeforeRelease, failedRetains[0]);
  }

  @Test
  void doubleReleaseThrows() {
    var frame = new long[1];
    PacketPort receiver =
        far.open(
            PortOptions.bind(farAddress()),
            (port, datagram) -> {
              frame[0] = datagram.retain();
              collect(port, datagram);
            });
    assertTrue(send(openSender(), bytes(20, 0), receiver.localEndpoint()));
    drive(() -> received.size() == 1);
    far.release(frame[0]);
    assertThrows(IllegalStateException.class, () -> far.release(frame[0]));
  }

  @Test
  void handlerExceptionLeavesEngineUsable() {
    var shouldThrow = new boolean[] {true};
    PacketPort receiver =
        far.open(
            PortOptions.bind(farAddress()),
            (port, datagram) -> {
              if (shouldThrow[0]) {
                throw new IllegalArgumentException("simulated handler failure");
              }
              collect(port, datagram);
            });
    PacketPort sender = openSender();
    assertTrue(send(sender, bytes(20, 0), receiver.localEndpoint()));
    assertThrows(IllegalArgumentException.class, () -> drive(() -> false));
    shouldThrow[0] = false;
    for (int i = 0; i < 2 * OPTIONS.receiveFrames(); i++) {
      int expected = i + 1;
      assertTrue(send(sender, bytes(21, i), receiver.localEndpoint()));
      drive(() -> received.size() == expected);
    }
  }

  @Test
  void closedPortRejectsSendsAndCanBeRebound() {
    PacketPort receiver = openReceiver();
    Endpoint endpoint = receiver.localEndpoint();
    receiver.close();
    receiver.close();
    assertFalse(receiver.isOpen());
    assertEquals(PacketPort.CLOSED, receiver.reserve(1));
    assertTrue(far.ports().isEmpty());
    PacketPort rebound = far.open(PortOptions.bind(endpoint), this::collect);
    assertEquals(endpoint, rebound.localEndpoint());
    assertTrue(send(openSender(), bytes(9, 9), endpoint));
    drive(() -> received.size() == 1);
  }

  @Test
  void closingAPortFlushesWhatWasCommitted() {
    PacketPort receiver = openReceiver();
    PacketPort sender = openSender();
    assertTrue(send(sender, bytes(40, 4), receiver.localEndpoint()));
    sender.close();
    drive(() -> received.size() == 1);
    assertEquals(1, sender.counters().sent() + sender.counters().dropped(DropReason.PORT_CLOSED));
  }

  @Test
  void aPortMayBeClosedByItsOwnHandler() {
    PacketPort receiver =
        far.open(
            PortOptions.bind(farAddress()),
            (port, datagram) -> {
              collect(port, datagram);
              port.close();
            });
    PacketPort sender = openSender();
    for (int i = 0; i < 3; i++) {
      assertTrue(send(sender, bytes(40, i), receiver.localEndpoint()));
    }
    drive(() -> !receiver.isOpen());
    assertEquals(1, received.size());
  }

  @Test
  void closingEngineClosesPortsAndIsIdempotent() {
    PacketPort receiver = openReceiver();
    far.close();
    far.close();
    assertFalse(receiver.isOpen());
    assertThrows(
        PortException.class, () -> far.open(PortOptions.bind(farAddress()), this::collect));
  }

  @Test
  void bindConflictNamesTheAddress() {
    PacketPort receiver = openReceiver();
    var error =
        assertThrows(
            PortException.class,
            () -> far.open(PortOptions.bind(receiver.localEndpoint()), this::collect));
    String message = String.valueOf(error.getMessage());
    assertTrue(message.contains(receiver.localEndpoint().toString()), message);
  }

  @Test
  void wakeupFromAnotherThreadEndsAwait() {
    openReceiver();
    Thread waitingThread = Thread.ofPlatform().daemon().start(() -> far.await(Await.LONG_SLEEP_NS));
    far.wakeup();
    Await.until("await to return on wakeup", () -> !waitingThread.isAlive());
  }

  @Test
  void awaitEndsWhenADatagramArrives() {
    PacketPort receiver = openReceiver();
    assertTrue(send(openSender(), bytes(3, 3), receiver.localEndpoint()));
    near.doWork();
    // Waiting and receiving are separate steps, so that the timeout is checked between them.
    var steps = new AtomicInteger();
    Await.drive(
        () -> "await to return when a datagram arrives",
        () -> !received.isEmpty(),
        () -> {
          if (steps.getAndIncrement() % 2 == 0) {
            far.await(Await.LONG_SLEEP_NS);
          } else {
            far.doWork();
          }
        });
    assertEquals(1, received.size());
  }

  @Test
  void countersReconcileAfterRandomTraffic() {
    var random = new SplittableRandom(7);
    PacketPort nearPort = near.open(PortOptions.bind(nearAddress()), this::collect);
    PacketPort farPort = far.open(PortOptions.bind(farAddress()), this::collect);
    int committed = 0;
    for (int round = 0; round < 300; round++) {
      for (int burst = random.nextInt(6); burst > 0; burst--) {
        boolean fromNear = random.nextBoolean();
        byte[] payload = bytes(random.nextInt(1400), round);
        if (send(
            fromNear ? nearPort : farPort,
            payload,
            (fromNear ? farPort : nearPort).localEndpoint())) {
          committed++;
        }
      }
      near.doWork();
      far.doWork();
    }
    int total = committed;
    drive(() -> received.size() == total);
    long sent = nearPort.counters().sent() + farPort.counters().sent();
    assertEquals(total, sent + nearPort.queued() + farPort.queued());
    assertEquals(sent, nearPort.counters().received() + farPort.counters().received());
  }

  @Test
  void reportsBackendInUse() {
    openReceiver();
    BackendReport report = far.report();
    assertEquals(backend(), report.backend());
    assertFalse(report.mode().isEmpty());
    assertTrue(report.attempts().stream().anyMatch(attempt -> attempt.backend() == backend()));
    assertTrue(report.toText().startsWith(backend().label()), report::toText);
  }

  @Test
  void bindsEphemeralPortForZero() {
    assertNotEquals(0, openReceiver().localEndpoint().port());
    assertNotEquals(
        openReceiver().localEndpoint(),
        openReceiver().localEndpoint(),
        "ephemeral ports must differ");
  }

  @Test
  void reportsPortUnreachableOnConnectedPort() {
    var icmpErrors = new int[1];
    PacketPort sender =
        near.open(
            PortOptions.bind(nearAddress()),
            new DatagramHandler() {
              @Override
              public void onDatagram(PacketPort port, Datagram datagram) {
                collect(port, datagram);
              }

              @Override
              public void onPeerRefused(PacketPort port) {
                icmpErrors[0]++;
              }
            });
    PacketPort receiver = openReceiver();
    Endpoint peer = receiver.localEndpoint();
    assumeTrue(sender.connect(peer), "this backend does not support connect");
    assertTrue(send(sender, bytes(9, 1), peer));
    drive(() -> received.size() == 1);
    receiver.close();
    assertEquals(0, icmpErrors[0]);
    assertTrue(send(sender, bytes(9, 2), peer));
    drive(() -> icmpErrors[0] > 0);
    PacketPort rebound = far.open(PortOptions.bind(peer), this::collect);
    assertTrue(
        send(sender, bytes(9, 3), rebound.localEndpoint()),
        "the port can still send after the ICMP error");
    drive(() -> received.size() == 2);
    sender.disconnect();
    PacketPort other = openReceiver();
    assertTrue(send(other, bytes(9, 4), sender.localEndpoint()));
    drive(() -> received.size() == 3);
  }

  /// Drives both engines until the condition holds, or fails after a timeout.
  private void drive(BooleanSupplier condition) {
    Await.drive(
        () ->
            "received %d, drops near %s, far %s"
                .formatted(received.size(), near.counters().drops(), far.counters().drops()),
        condition::getAsBoolean,
        () -> {
          int _ = near.doWork() + far.doWork();
        });
  }

  /// Opens a port on the far engine that records what it receives.
  private PacketPort openReceiver() {
    return far.open(PortOptions.bind(farAddress()), this::collect);
  }

  /// Opens a port on the near engine that records what it receives.
  private PacketPort openSender() {
    return near.open(PortOptions.bind(nearAddress()), this::collect);
  }

  private PacketPort firstFarPort() {
    return far.ports().getFirst();
  }

  private void collect(PacketPort port, Datagram datagram) {
    assertTrue(port.isOpen());
    received.add(
        datagram
            .segment()
            .asSlice(datagram.offset(), datagram.length())
            .toArray(ValueLayout.JAVA_BYTE));
    sources.add(datagram.source());
  }

  private static boolean send(PacketPort port, byte[] payload, Endpoint to) {
    return port.send(MemorySegment.ofArray(payload), 0, payload.length, to);
  }

  /// Returns pseudorandom bytes that depend only on the length and the seed.
  private static byte[] bytes(int length, int seed) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }
}
