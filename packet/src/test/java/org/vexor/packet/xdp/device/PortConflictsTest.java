package org.vexor.packet.xdp.device;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;

final class PortConflictsTest {
  @Test
  void parsesProcNetUdpAddresses() {
    assertEquals(Endpoint.parse("127.0.0.1:8080"), PortConflicts.endpoint("0100007F:1F90"));
    assertEquals(Endpoint.parse("0.0.0.0:9"), PortConflicts.endpoint("00000000:0009"));
    assertEquals(
        Endpoint.parse("[2001:db8::1:2]:65535"),
        PortConflicts.endpoint("B80D0120000000000000000002000100:FFFF"));
  }
}
