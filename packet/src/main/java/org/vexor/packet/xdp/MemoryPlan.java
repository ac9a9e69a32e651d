package org.vexor.packet.xdp;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.packet.xdp.device.NicLayout;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.RingSizes;
import org.vexor.packet.xdp.device.XdpQueue;
import org.vexor.packet.xdp.header.HeaderWriter;

/// The layout of an engine's packet memory. Each queue has its own UMEM, because the kernel would
/// allocate 128 bytes for every frame of a shared one on each queue (xp_create_and_assign_umem).
///
/// @param receiveFrames the number of receive frames
/// @param transmitFrames the number of transmit frames, in addition to the receive frames
/// @param frameBytes the size of a frame, 2048 or 4096
public record MemoryPlan(int receiveFrames, int transmitFrames, int frameBytes) {
  /// A frame size that holds a packet at an MTU of 1500, after the kernel's 256 bytes of headroom.
  private static final int SMALL_FRAME_BYTES = 2048;

  private static final int LARGE_FRAME_BYTES = 4096;

  /// The space that the kernel leaves before each received packet (XDP_PACKET_HEADROOM).
  private static final int KERNEL_HEADROOM_BYTES = 256;

  /// The receive frames of a queue that becomes active after the engine has opened.
  private static final int LATE_QUEUE_FRAMES = 2048;

  /// Computes the layout for the given options.
  public static MemoryPlan of(XdpOptions xdpOptions, EngineOptions options) {
    // HeaderWriter.frameBytes(false) is the size of the Ethernet, IPv6 and UDP headers.
    int requiredFrameBytes =
        Math.max(KERNEL_HEADROOM_BYTES, HeaderWriter.HEADROOM_BYTES)
            + HeaderWriter.frameBytes(false)
            + options.maxPayloadBytes();
    // Without a limit, few datagrams are large, and kernel sockets carry those.
    boolean isUnlimited = options.maxPayloadBytes() >= EngineOptions.MAX_UDP_PAYLOAD_BYTES;
    // Zero-copy needs large frames: Intel drivers round the space after the headroom down to whole
    // KiB, so a small frame would hold only 1024 bytes instead of 1792.
    boolean zeroCopy = xdpOptions.mode() == DeviceMode.ZERO_COPY;
    return new MemoryPlan(
        options.receiveFrames() + (zeroCopy ? totalHostFrames(xdpOptions) : 0),
        // The transmit frames cover a full TX ring and two full send queues, so that a port can
        // fill its send queue while the TX ring is full of other ports' frames.
        xdpOptions.transmitEntries() + 2 * options.sendFrames(),
        (requiredFrameBytes <= SMALL_FRAME_BYTES || isUnlimited) && !zeroCopy
            ? SMALL_FRAME_BYTES
            : LARGE_FRAME_BYTES);
  }

  /// Returns the number of frames, over all queues, that stay with the driver in zero-copy mode so
  /// that it can still receive the host's other traffic.
  private static int totalHostFrames(XdpOptions xdpOptions) {
    NicLayout nic = NicLayout.read(xdpOptions.networkInterface());
    return nic.inUse(xdpOptions.queues()) * nic.hostFrames(xdpOptions.mode());
  }

  /// Creates the engine's queues. The active ones divide the receive frames, and the first also has
  /// the transmit frames.
  List<XdpQueue> queues(XdpOptions xdpOptions) {
    NicLayout nic = NicLayout.read(xdpOptions.networkInterface());
    int hostFrames = nic.hostFrames(xdpOptions.mode());
    int share = Math.max(2, (receiveFrames / nic.inUse(xdpOptions.queues()) - hostFrames) & ~1);
    List<XdpQueue> queues = new ArrayList<>();
    for (int number : xdpOptions.queues()) {
      int ownFrames =
          queues.isEmpty() || number < nic.queues() ? share : Math.min(share, LATE_QUEUE_FRAMES);
      int transmit = queues.isEmpty() ? transmitFrames : 0;
      // Handlers cannot retain these, so that reception continues.
      int reserved = hostFrames + Math.max(1, ownFrames / 8);
      queues.add(
          new XdpQueue(
              number,
              ringSizes(xdpOptions, ownFrames, hostFrames),
              hostFrames,
              () -> new PacketMemory(ownFrames + hostFrames, transmit, reserved, frameBytes)));
    }
    return List.copyOf(queues);
  }

  private RingSizes ringSizes(XdpOptions xdpOptions, int ownFrames, int hostFrames) {
    // Round the requested entries plus the driver's frames up to a power of two, but keep the fill
    // ring smaller than the total number of frames.
    int fillRingEntries =
        Math.min(
            Integer.highestOneBit(2 * (xdpOptions.fillEntries() + hostFrames) - 1),
            Integer.highestOneBit(frames() - 1));
    // Aim to leave a quarter of the fill ring empty, unless the RX ring needs more frames. If the
    // fill ring were full, each added frame would require reading the kernel's consumer index.
    // hostFrames is added because the driver takes that many frames out of the fill ring.
    int targetFilledFrames =
        Math.max(
                fillRingEntries - fillRingEntries / 4,
                Math.min(fillRingEntries, xdpOptions.receiveEntries()))
            + hostFrames;
    return new RingSizes(
        xdpOptions.receiveEntries(),
        fillRingEntries,
        xdpOptions.transmitEntries(),
        Math.min(targetFilledFrames, ownFrames + hostFrames),
        xdpOptions.busyPollMicros());
  }

  /// Returns the total number of frames.
  int frames() {
    return receiveFrames + transmitFrames;
  }

  /// Returns the number of bytes of UMEM that count against RLIMIT_MEMLOCK.
  ///
  /// @param engines the number of engines with this layout
  public long lockedBytes(int engines) {
    return (long) engines * frames() * frameBytes;
  }
}
