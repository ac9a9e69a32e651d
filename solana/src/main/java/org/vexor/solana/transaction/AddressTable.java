package org.vexor.solana.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// The content of an address lookup table, for building version 0 messages.
///
/// @param addresses at most 256, since an index is one byte
@API(status = API.Status.STABLE)
public record AddressTable(Pubkey key, List<Pubkey> addresses) {
  private static final int ADDRESSES_OFFSET = 56;

  /// @throws IllegalArgumentException if there are more than 256 addresses
  public AddressTable {
    addresses = List.copyOf(addresses);
    if (addresses.size() > 256) {
      throw new IllegalArgumentException(
          "address lookup table "
              + key
              + " has "
              + addresses.size()
              + " addresses; the maximum is 256");
    }
  }

  /// Parses a lookup table account: the u32 tag 1, metadata, and the addresses from byte 56 on
  /// (solana address-lookup-table-interface, state.rs).
  ///
  /// @return empty if the data is not a lookup table
  public static Optional<AddressTable> ofAccount(Pubkey key, byte[] data) {
    int size = data.length - ADDRESSES_OFFSET;
    if (size < 0 || size % Pubkey.LENGTH != 0 || size > 256 * Pubkey.LENGTH || data[0] != 1) {
      return Optional.empty();
    }
    List<Pubkey> addresses = new ArrayList<>();
    for (int at = ADDRESSES_OFFSET; at < data.length; at += Pubkey.LENGTH) {
      addresses.add(Pubkey.of(data, at));
    }
    return Optional.of(new AddressTable(key, addresses));
  }
}
