package org.vexor.packet.xdp.route;

import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.netlink.Route;
import org.vexor.linux.netlink.RouteKind;
import org.vexor.packet.LinkLocalCheck;
import org.vexor.packet.xdp.header.FrameHeader;
import org.vexor.packet.xdp.header.HeaderWriter;

/// A cached route and header template for one destination. Not thread-safe.
///
/// Each IP address is stored and passed as its upper (high) and lower (low) 64 bits. A source
/// address of 0 selects the route's source address.
///
/// The kernel learns the MTU of a path from ICMP, and announces no change. Beyond a gateway, AF_XDP
/// therefore sends only what needs no such knowledge, and the kernel socket sends the rest.
public final class Destination {
  /// Every IPv6 path carries a packet of this size (RFC 8200 §5). On IPv4 it limits the payload
  /// instead, because the router of a narrower path fragments the packet.
  private static final int ANY_PATH_BYTES = 1280;

  private final FrameHeader header = new FrameHeader();
  private long destinationHigh;
  private long destinationLow;
  private long sourceHigh;
  private long sourceLow;
  private int generation;

  /// Whether AF_XDP can send to this destination: it is not link-local, it has a unicast route
  /// through the AF_XDP interface, the source address is local, and both MAC addresses are known.
  private boolean canUseXdp;

  /// The largest payload that fits the MTU of the route.
  private int maxPayloadBytes;

  /// The largest payload that also arrives if a later hop has a smaller MTU.
  private int safePayloadBytes;

  private long nextHopHigh;
  private long nextHopLow;
  private boolean isNextHopUsed;

  Destination() {}

  boolean matches(
      long otherDestinationHigh,
      long otherDestinationLow,
      long otherSourceHigh,
      long otherSourceLow) {
    return destinationLow == otherDestinationLow
        && destinationHigh == otherDestinationHigh
        && sourceLow == otherSourceLow
        && sourceHigh == otherSourceHigh;
  }

  /// Returns the generation number of the network snapshot that [#resolve] last used, or 0 if that
  /// method was never called.
  int generation() {
    return generation;
  }

  /// Looks up the route and the next hop's MAC address for a destination and source address, and
  /// builds the header template.
  ///
  /// @param egressLink the interface that AF_XDP sends on
  /// @param newGeneration the generation number of `network`
  void resolve(
      long newDestinationHigh,
      long newDestinationLow,
      long newSourceHigh,
      long newSourceLow,
      NetworkSnapshot network,
      Link egressLink,
      int newGeneration) {
    // The next hop stays marked as used if this entry is resolved again for the same addresses.
    isNextHopUsed &= matches(newDestinationHigh, newDestinationLow, newSourceHigh, newSourceLow);
    destinationHigh = newDestinationHigh;
    destinationLow = newDestinationLow;
    sourceHigh = newSourceHigh;
    sourceLow = newSourceLow;
    generation = newGeneration;
    Route route = network.route(destinationHigh, destinationLow, sourceHigh, sourceLow);
    boolean hasExplicitSource = (sourceHigh | sourceLow) != 0;
    canUseXdp =
        route.kind() == RouteKind.UNICAST
            && !LinkLocalCheck.isLinkLocal(destinationHigh)
            && route.interfaceIndex() == egressLink.index()
            && (!hasExplicitSource || network.isOwn(sourceHigh, sourceLow));
    if (!canUseXdp) {
      return;
    }
    nextHopHigh = route.hasGateway() ? route.gatewayHigh() : destinationHigh;
    nextHopLow = route.hasGateway() ? route.gatewayLow() : destinationLow;
    long mac = network.nextHopMac(route, destinationHigh, destinationLow);
    // The link's MAC address is -1 if it is not an Ethernet link.
    canUseXdp =
        (hasExplicitSource || route.hasSource())
            && mac != NetworkSnapshot.UNKNOWN_MAC
            && egressLink.mac() != -1;
    header.set(
        mac,
        egressLink.mac(),
        destinationHigh,
        destinationLow,
        hasExplicitSource ? sourceHigh : route.sourceHigh(),
        hasExplicitSource ? sourceLow : route.sourceLow());
    int headerBytes = HeaderWriter.headerBytes(header.isIpv4());
    int anyPathBytes = header.isIpv4() ? ANY_PATH_BYTES : ANY_PATH_BYTES - headerBytes;
    maxPayloadBytes = route.mtuBytes() - headerBytes;
    safePayloadBytes =
        route.hasGateway() ? Math.min(maxPayloadBytes, anyPathBytes) : maxPayloadBytes;
  }

  /// Returns whether a payload of this size can be sent through AF_XDP. If not, the kernel socket
  /// must send it.
  ///
  /// @param isUnfragmented whether the sender discovers the path MTU itself
  public boolean takes(int payloadBytes, boolean isUnfragmented) {
    return canUseXdp && payloadBytes <= (isUnfragmented ? maxPayloadBytes : safePayloadBytes);
  }

  /// Returns the header template and marks the next hop as used. Valid only if [#takes] returned
  /// true.
  public FrameHeader header() {
    isNextHopUsed = true;
    return header;
  }

  long nextHopHigh() {
    return nextHopHigh;
  }

  long nextHopLow() {
    return nextHopLow;
  }

  /// Returns whether [#header] has been called for the current addresses since the last call of
  /// this method, and clears that flag.
  boolean getAndClearUsed() {
    boolean result = isNextHopUsed;
    isNextHopUsed = false;
    return result;
  }
}
