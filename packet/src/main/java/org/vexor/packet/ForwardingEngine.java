package org.vexor.packet;

import java.util.List;

/// A base class for decorators, which forwards every call to a delegate engine.
///
/// It has the delegate's threading rules, and closing it closes the delegate.
public abstract class ForwardingEngine implements PacketEngine {
  private final PacketEngine beneath;

  /// Creates a decorator.
  ///
  /// @param beneath the delegate, which is closed when this engine is closed
  protected ForwardingEngine(PacketEngine beneath) {
    this.beneath = beneath;
  }

  /// Returns the delegate.
  protected final PacketEngine beneath() {
    return beneath;
  }

  @Override
  public PacketPort open(PortOptions options, DatagramHandler handler) {
    return beneath.open(options, handler);
  }

  @Override
  public int doWork() {
    return beneath.doWork();
  }

  @Override
  public void await(long timeoutNs) {
    beneath.await(timeoutNs);
  }

  @Override
  public void wakeup() {
    beneath.wakeup();
  }

  @Override
  public boolean attend(Companion companion) {
    return beneath.attend(companion);
  }

  @Override
  public void leave(Companion companion) {
    beneath.leave(companion);
  }

  @Override
  public boolean enableGro(PacketPort port) {
    return beneath.enableGro(port);
  }

  @Override
  public void release(long frame) {
    beneath.release(frame);
  }

  @Override
  public BackendReport report() {
    return beneath.report();
  }

  @Override
  public List<PacketPort> ports() {
    return beneath.ports();
  }

  @Override
  public TrafficCounters counters() {
    return beneath.counters();
  }

  @Override
  public void close() {
    beneath.close();
  }
}
