package org.vexor.linux.xdp.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.linux.bpf.TestRunner;
import org.vexor.linux.xdp.XdpSocket;
import org.vexor.linux.xdp.XdpSocketOptions;
import org.vexor.testkit.net.RequiresRoot;

/// Tests the XDP actions for datagrams to open endpoints.
@RequiresRoot
final class FilterVerdictTest {
  private static final int XDP_DROP = 1;
  private static final int XDP_PASS = 2;
  private static final int XDP_REDIRECT = 4;
  private static final int PORT = 8001;
  private static final String LOCAL_V4 = "10.1.2.3";
  private static final String LOCAL_V6 = "fd00::a:1";
  private static final int MAX_FRAME_BYTES = 1792;

  private XdpFilter filter;
  private XdpSocket socket;
  private TestRunner runner;

  @BeforeEach
  void load() {
    filter = XdpFilter.load(1, MAX_FRAME_BYTES, false);
    socket = XdpSocket.open(XdpSocketOptions.symmetric(64));
    filter.setSocket(0, socket);
    runner = new TestRunner(filter.program());
  }

  @AfterEach
  void close() {
    runner.close();
    filter.clearSocket(0);
    filter.close();
    socket.close();
  }

  /// Builds a frame whose source and destination are both `local`.
  private static byte[] frame(String local, int port) throws UnknownHostException {
    byte[] to = InetAddress.getByName(local).getAddress();
    byte[] addresses = Arrays.copyOf(to, 2 * to.length);
    System.arraycopy(to, 0, addresses, to.length, to.length);
    return XdpFrames.udp(new byte[12], addresses, 4242, port, new byte[22]);
  }

  private static byte[] with(byte[] frame, int offset, int value) {
    byte[] changed = frame.clone();
    changed[offset] = (byte) value;
    return changed;
  }

  @Test
  void dropsAndCountsSendersOutsideAllowlist() throws UnknownHostException {
    // Each frame's source address equals its destination.
    byte[] v4 = frame(LOCAL_V4, PORT);
    byte[] v6 = frame(LOCAL_V6, PORT);
    var matchingRange = new SourceRange(InetAddress.getByName("10.1.0.0"), 16);
    var otherRange = new SourceRange(InetAddress.getByName("2001:db8::"), 32);
    filter.allow(PORT, List.of(matchingRange, otherRange));
    for (int port : new int[] {PORT, PORT + 1}) {
      filter.open(InetAddress.getByName(LOCAL_V4), port, 0);
      filter.open(InetAddress.getByName(LOCAL_V6), port, 0);
    }
    assertEquals(XDP_REDIRECT, runner.run(v4, v4.length));
    assertEquals(XDP_DROP, runner.run(v6, v6.length));
    byte[] other = frame(LOCAL_V6, PORT + 1);
    assertEquals(XDP_REDIRECT, runner.run(other, other.length), "each port has its own");
    assertEquals(new FilterCounts(2, 0, 1), filter.counts());
    filter.allow(PORT, List.of(otherRange));
    assertEquals(XDP_DROP, runner.run(v4, v4.length));
    filter.allow(PORT, List.of());
    assertEquals(XDP_REDIRECT, runner.run(v6, v6.length));
  }

  @Test
  void genericModePassesPartialChecksums() throws UnknownHostException {
    try (XdpFilter generic = XdpFilter.load(1, MAX_FRAME_BYTES, false, true);
        TestRunner run = new TestRunner(generic.program())) {
      generic.setSocket(0, socket);
      for (String host : new String[] {LOCAL_V4, LOCAL_V6}) {
        generic.open(InetAddress.getByName(host), PORT, 0);
        byte[] frame = frame(host, PORT);
        assertEquals(XDP_REDIRECT, run.run(frame, frame.length));
        int udp = host.contains(":") ? 54 : 34;
        byte[] withPartialChecksum = withPartialChecksum(frame, udp, host.contains(":") ? 32 : 8);
        assertEquals(XDP_PASS, run.run(withPartialChecksum, withPartialChecksum.length), host);
        byte[] none = with(with(frame, udp + 6, 0), udp + 7, 0);
        assertEquals(XDP_REDIRECT, run.run(none, none.length), "without a checksum");
      }
      assertEquals(new FilterCounts(4, 2, 0), generic.counts());
      generic.clearSocket(0);
    }
  }

  @Test
  void redirectsNoMoreThanGrantedAndPassesOtherTraffic() throws UnknownHostException {
    filter.open(InetAddress.getByName(LOCAL_V4), PORT, 0);
    byte[] ours = frame(LOCAL_V4, PORT);
    byte[] other = frame(LOCAL_V4, PORT + 1);
    RedirectCredit credit = filter.credit(0);
    credit.grantUpTo(0);
    assertEquals(XDP_DROP, runner.run(ours, ours.length));
    credit.grantUpTo(1);
    assertEquals(XDP_REDIRECT, runner.run(ours, ours.length));
    assertEquals(XDP_DROP, runner.run(ours, ours.length));
    assertEquals(XDP_PASS, runner.run(other, other.length));
    assertEquals(1, credit.redirected());
    assertEquals(new FilterDrops(0, 0, 0, 2), filter.drops(0));
  }

  @Test
  void dropsWrongSizesAndShredVersions() throws UnknownHostException {
    for (String host : List.of(LOCAL_V4, LOCAL_V6)) {
      filter.open(InetAddress.getByName(host), PORT, 0);
      for (int version : new int[] {0, 0xc3ad}) {
        filter.requireShreds(PORT, version);
        assertEquals(XDP_REDIRECT, verdict(host, 1203, version));
        assertEquals(XDP_REDIRECT, verdict(host, 1232, version));
        assertEquals(XDP_DROP, verdict(host, 1202, version));
        assertEquals(XDP_DROP, verdict(host, 1228, version + 1));
      }
      filter.requireShreds(PORT, -1);
      assertEquals(XDP_REDIRECT, verdict(host, 100, 5));
    }
    assertEquals(new FilterDrops(0, 4, 4, 0), filter.drops(0));
  }

  private int verdict(String host, int bytes, int version) throws UnknownHostException {
    byte[] address = InetAddress.getByName(host).getAddress();
    byte[] addresses = ByteBuffer.allocate(2 * address.length).put(address).put(address).array();
    byte[] payload = with(with(new byte[bytes], 77, version), 78, version >> 8);
    byte[] frame = XdpFrames.udp(new byte[12], addresses, 4242, PORT, payload);
    return runner.run(frame, frame.length);
  }

  /// Replaces the UDP checksum with the pseudo-header sum, as the kernel leaves it for offloading.
  private static byte[] withPartialChecksum(byte[] frame, int udp, int addressBytes) {
    long sum = 17L + ((frame[udp + 4] & 0xff) << 8 | (frame[udp + 5] & 0xff));
    for (int at = udp - addressBytes; at < udp; at += 2) {
      sum += (frame[at] & 0xff) << 8 | (frame[at + 1] & 0xff);
    }
    while (sum >>> 16 != 0) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return with(with(frame, udp + 6, (int) (sum >>> 8)), udp + 7, (int) sum);
  }
}
