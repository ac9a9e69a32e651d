package org.vexor.localnet.bank;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.Octets;

/// The data of an address lookup table account (solana-address-lookup-table-interface). Immutable.
///
/// @param deactivationSlot [#NEVER] until the table is deactivated
/// @param lastExtendedStartIndex the number of addresses before `lastExtendedSlot`
/// @param authority empty if the table is frozen
record LookupTable(
    long deactivationSlot,
    long lastExtendedSlot,
    int lastExtendedStartIndex,
    Optional<Pubkey> authority,
    List<Pubkey> addresses) {
  static final long NEVER = -1;

  private static final int TAG = 1;
  private static final int METADATA_BYTES = 56;
  private static final int AUTHORITY_OFFSET = 22;

  static LookupTable empty(Pubkey authority) {
    return new LookupTable(NEVER, 0, 0, Optional.of(authority), List.of());
  }

  /// Returns empty if the data is not a lookup table.
  static Optional<LookupTable> parse(Pubkey key, Octets data) {
    byte[] bytes = data.bytes();
    var metadata = new WireReader(bytes);
    var _ = metadata.u32(); // the tag, which AddressTable checks
    return AddressTable.ofAccount(key, bytes)
        .map(
            table ->
                new LookupTable(
                    metadata.u64(),
                    metadata.u64(),
                    metadata.u8(),
                    metadata.option()
                        ? Optional.of(Pubkey.of(bytes, AUTHORITY_OFFSET))
                        : Optional.empty(),
                    table.addresses()));
  }

  Octets serialize() {
    var data = new WireWriter(new byte[METADATA_BYTES + Pubkey.LENGTH * addresses.size()]);
    data.u32(TAG).u64(deactivationSlot).u64(lastExtendedSlot).u8(lastExtendedStartIndex);
    data.option(authority.isPresent()).bytes(authority.orElse(Pubkey.ZERO).bytes()).u16(0);
    addresses.forEach(address -> data.bytes(address.bytes()));
    return Octets.of(data.toByteArray());
  }

  LookupTable extend(List<Pubkey> added, long slot) {
    List<Pubkey> all = Stream.concat(addresses.stream(), added.stream()).toList();
    return new LookupTable(deactivationSlot, slot, usableCount(slot), authority, all);
  }

  LookupTable freeze() {
    return new LookupTable(
        deactivationSlot, lastExtendedSlot, lastExtendedStartIndex, Optional.empty(), addresses);
  }

  LookupTable deactivate(long slot) {
    return new LookupTable(slot, lastExtendedSlot, lastExtendedStartIndex, authority, addresses);
  }

  /// Returns the number of addresses that were added before a slot, and so can be loaded in it.
  int usableCount(long slot) {
    return slot > lastExtendedSlot ? addresses.size() : lastExtendedStartIndex;
  }

  /// Returns whether the cooldown after deactivation has ended. Only then does the table stop
  /// serving lookups, and can be closed.
  boolean isDeactivated(SlotHistory history) {
    return deactivationSlot != NEVER
        && deactivationSlot != history.slot()
        && !history.ancestors().contains(deactivationSlot);
  }
}
