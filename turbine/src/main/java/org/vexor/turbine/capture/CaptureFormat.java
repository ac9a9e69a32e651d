package org.vexor.turbine.capture;

/// The formats that [CaptureReader] supports, in the order in which it tries them.
public enum CaptureFormat {
  /// Classic pcap in either byte order, or pcapng. UDP payloads are extracted, and a payload in
  /// which GSO or GRO coalesced several shreds is split.
  PCAP("pcap"),
  /// A Unix `ar` archive with one shred per member.
  AR("ar archive"),
  /// A JSON array of arrays of byte values.
  JSON("JSON array of byte arrays"),
  /// Datagrams, each preceded by a little-endian u64 length.
  U64_LIST("list with u64 lengths"),
  /// Datagrams, each preceded by a little-endian u32 length.
  U32_LIST("list with u32 lengths"),
  /// Datagrams, each preceded by a little-endian u16 length.
  U16_LIST("list with u16 lengths"),
  /// A single shred.
  SHRED("single shred");

  private final String title;

  CaptureFormat(String title) {
    this.title = title;
  }

  /// Returns the display name.
  public String title() {
    return title;
  }
}
