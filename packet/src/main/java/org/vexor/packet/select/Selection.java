package org.vexor.packet.select;

import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.xdp.device.DeviceMode;

/// The criteria for selecting the backend (I/O mechanism) of a packet engine.
///
/// @param wanted the requested backend, or [Wanted#AUTO] for the fastest available one
/// @param bind the address to be bound, which determines the default interface
/// @param networkInterface the name of the interface for AF_XDP, or empty to select it
///   automatically
/// @param xdpMode the XDP mode, such as native or generic
/// @param queues the receive queues that AF_XDP uses
/// @param confirmSeconds the timeout after which the XDP program is detached unless
///   [PacketEngines#confirm] has been called, so that the program cannot lock an operator out of a
///   remote host; 0 disables the timeout
/// @param engine the engine's buffer sizes
public record Selection(
    Wanted wanted,
    Endpoint bind,
    Optional<String> networkInterface,
    DeviceMode xdpMode,
    QueueChoice queues,
    int confirmSeconds,
    EngineOptions engine) {
  /// Returns the default criteria, which select the fastest available backend for this address.
  public static Selection automatic(Endpoint bind) {
    return new Selection(
        Wanted.AUTO,
        bind,
        Optional.empty(),
        DeviceMode.AUTO,
        new QueueChoice.Auto(),
        0,
        EngineOptions.DEFAULT);
  }

  /// Returns a copy that requests another backend.
  public Selection withWanted(Wanted newValue) {
    return new Selection(newValue, bind, networkInterface, xdpMode, queues, confirmSeconds, engine);
  }

  public Selection withInterface(String name) {
    return new Selection(wanted, bind, Optional.of(name), xdpMode, queues, confirmSeconds, engine);
  }

  public Selection withXdpMode(DeviceMode newValue) {
    return new Selection(wanted, bind, networkInterface, newValue, queues, confirmSeconds, engine);
  }

  public Selection withQueues(QueueChoice newValue) {
    return new Selection(wanted, bind, networkInterface, xdpMode, newValue, confirmSeconds, engine);
  }

  /// Returns a copy with another [#confirmSeconds] timeout.
  public Selection withConfirmation(int seconds) {
    return new Selection(wanted, bind, networkInterface, xdpMode, queues, seconds, engine);
  }

  public Selection withEngine(EngineOptions newValue) {
    return new Selection(wanted, bind, networkInterface, xdpMode, queues, confirmSeconds, newValue);
  }
}
