package org.vexor.bench.packet;

import java.time.Clock;
import java.util.List;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.uring.UringEngine;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.packet.xdp.device.DeviceMode;

/// Opens the engine that the command line names, without fallback.
public final class PeerEngine {
  private PeerEngine() {}

  /// Opens the engine.
  ///
  /// @throws IllegalArgumentException if the backend or mode is unknown
  /// @throws org.vexor.packet.PortException if the backend is unavailable
  public static PacketEngine open(PeerOptions options) {
    EngineOptions defaults = EngineOptions.ETHERNET;
    EngineOptions memory =
        defaults.withFrames(
            Math.max(defaults.receiveFrames(), options.number("ring", 0)), defaults.sendFrames());
    String backend = options.text("backend", "udp");
    return switch (backend) {
      case "udp" -> new BatchEngine(memory);
      case "uring" -> new UringEngine(memory);
      case "xdp" -> XdpEngine.open(xdp(options), new UringEngine(memory), memory);
      case "channel" -> new ChannelEngine(memory, Clock.systemUTC(), List.of());
      default -> throw new IllegalArgumentException("unknown backend " + backend);
    };
  }

  private static XdpOptions xdp(PeerOptions options) {
    DeviceMode mode =
        switch (options.text("mode", "auto")) {
          case "auto" -> DeviceMode.AUTO;
          case "native" -> DeviceMode.NATIVE;
          case "generic" -> DeviceMode.GENERIC;
          default -> throw new IllegalArgumentException("unknown mode " + options.text("mode", ""));
        };
    XdpOptions defaults = XdpOptions.on(options.text("if", ""));
    int ring = options.number("ring", defaults.receiveEntries());
    int fill = options.number("ring", defaults.fillEntries());
    return defaults
        .withRings(ring, fill, defaults.transmitEntries())
        .withMode(mode)
        .withBusyPoll(options.number("busy-poll", 0));
  }
}
