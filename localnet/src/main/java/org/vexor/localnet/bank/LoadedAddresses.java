package org.vexor.localnet.bank;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.AddressLookup;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The addresses that a message loads from lookup tables.
///
/// @param error the name of the transaction error if loading failed; both lists are then empty
public record LoadedAddresses(
    List<Pubkey> writable, List<Pubkey> readonly, Optional<String> error) {

  static LoadedAddresses of(
      Message message, Function<Pubkey, Optional<Account>> accounts, SlotHistory history) {
    List<Pubkey> writable = new ArrayList<>();
    List<Pubkey> readonly = new ArrayList<>();
    for (AddressLookup lookup : message.lookups()) {
      Account account = accounts.apply(lookup.table()).orElse(null);
      if (account == null) {
        return failed("AddressLookupTableNotFound");
      }
      if (!account.owner().equals(WellKnownPrograms.ADDRESS_LOOKUP_TABLE)) {
        return failed("InvalidAddressLookupTableOwner");
      }
      LookupTable table = LookupTable.parse(lookup.table(), account.data()).orElse(null);
      if (table == null) {
        return failed("InvalidAddressLookupTableData");
      }
      if (table.isDeactivated(history)) {
        return failed("AddressLookupTableNotFound");
      }
      List<Pubkey> usable = table.addresses().subList(0, table.usableCount(history.slot()));
      if (!select(usable, lookup.writableIndexes(), writable)
          || !select(usable, lookup.readonlyIndexes(), readonly)) {
        return failed("InvalidAddressLookupTableIndex");
      }
    }
    var loaded =
        new LoadedAddresses(List.copyOf(writable), List.copyOf(readonly), Optional.empty());
    List<Pubkey> keys = loaded.accountKeys(message);
    return new HashSet<>(keys).size() < keys.size() ? failed("AccountLoadedTwice") : loaded;
  }

  /// Appends the addresses at `indexes` to `selected`. Returns false if an index is out of range.
  private static boolean select(List<Pubkey> addresses, Octets indexes, List<Pubkey> selected) {
    for (int i = 0; i < indexes.length(); i++) {
      if (indexes.at(i) >= addresses.size()) {
        return false;
      }
      selected.add(addresses.get(indexes.at(i)));
    }
    return true;
  }

  private static LoadedAddresses failed(String error) {
    return new LoadedAddresses(List.of(), List.of(), Optional.of(error));
  }

  /// Returns the static and the loaded keys, in the order of the instructions' account indexes.
  List<Pubkey> accountKeys(Message message) {
    return Stream.of(message.accounts(), writable, readonly).flatMap(List::stream).toList();
  }
}
