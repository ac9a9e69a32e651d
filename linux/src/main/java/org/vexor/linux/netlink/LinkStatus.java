package org.vexor.linux.netlink;

import java.util.Optional;

/// Whether a link carries traffic, also in the view of its bond (include/uapi/linux/if_link.h).
///
/// @param carrierChanges how often the carrier has been lost or regained
/// @param isInService whether a bond considers this member up and, with 802.3ad, both ends are
///   collecting and distributing; true for any other link
public record LinkStatus(int carrierChanges, boolean isInService) {
  private static final int IFLA_CARRIER_CHANGES = 35;
  private static final int IFLA_INFO_SLAVE_KIND = 4;
  private static final int IFLA_INFO_SLAVE_DATA = 5;
  private static final int IFLA_BOND_SLAVE_MII_STATUS = 2;
  private static final int IFLA_BOND_SLAVE_AD_ACTOR_OPER_PORT_STATE = 7;
  private static final int IFLA_BOND_SLAVE_AD_PARTNER_OPER_PORT_STATE = 8;
  private static final int BOND_LINK_UP = 0;

  /// LACP_STATE_COLLECTING and LACP_STATE_DISTRIBUTING.
  private static final int LACP_ACTIVE = 0x30;

  /// Reads the status of an interface.
  ///
  /// @throws org.vexor.linux.KernelException ENODEV if there is none with this index
  public static LinkStatus of(int index) {
    return Link.query(index, body -> Optional.of(parse(body.after(Link.HEADER_BYTES))));
  }

  static LinkStatus parse(Bytes attributes) {
    Bytes member =
        attributes
            .attribute(Link.IFLA_LINKINFO)
            .filter(
                info ->
                    info.attribute(IFLA_INFO_SLAVE_KIND).map(Bytes::text).orElse("").equals("bond"))
            .flatMap(info -> info.attribute(IFLA_INFO_SLAVE_DATA))
            .orElse(Bytes.none());
    int mii =
        member.attribute(IFLA_BOND_SLAVE_MII_STATUS).map(value -> value.u8(0)).orElse(BOND_LINK_UP);
    int actor =
        member
            .attribute(IFLA_BOND_SLAVE_AD_ACTOR_OPER_PORT_STATE)
            .map(value -> value.u8(0))
            .orElse(LACP_ACTIVE);
    int partner =
        member
            .attribute(IFLA_BOND_SLAVE_AD_PARTNER_OPER_PORT_STATE)
            .map(value -> value.u16(0))
            .orElse(LACP_ACTIVE);
    return new LinkStatus(
        attributes.s32Attribute(IFLA_CARRIER_CHANGES, 0),
        mii == BOND_LINK_UP && (actor & partner & LACP_ACTIVE) == LACP_ACTIVE);
  }
}
