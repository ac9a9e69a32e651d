package org.vexor.solana.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// An address table on chain, as the builder of a version 0 message needs to know it.
///
/// @param addresses at most 256, as an index is one byte
public record AddressTable(Pubkey key, List<Pubkey> addresses) {
  private static final int ADDRESSES_AT = 56;

  /// Copies the list.
  ///
  /// @throws IllegalArgumentException when it has more than 256 addresses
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

  /// Reads the data of a table's account: u32 1, what else is known of the table, and from byte 56
  /// on the addresses (solana address-lookup-table-interface, state.rs).
  ///
  /// @return none when it is no table
  public static Optional<AddressTable> ofAccount(Pubkey key, byte[] data) {
    int size = data.length - ADDRESSES_AT;
    if (size < 0 || size % Pubkey.LENGTH != 0 || size > 256 * Pubkey.LENGTH || data[0] != 1) {
      return Optional.empty();
    }
    List<Pubkey> addresses = new ArrayList<>();
    for (int at = ADDRESSES_AT; at < data.length; at += Pubkey.LENGTH) {
      addresses.add(Pubkey.of(data, at));
    }
    return Optional.of(new AddressTable(key, addresses));
  }
}
