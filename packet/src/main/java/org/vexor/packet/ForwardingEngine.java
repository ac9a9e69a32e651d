package org.vexor.packet;

import java.util.List;

/// A base class for decorators, which forwards every call to a delegate engine.
///
/// It has the delegate's threading rules, and closing it closes the delegate.
public abstract class ForwardingEngine implements PacketEngine {
  private final PacketEngine delegate;

  /// Creates a decorator.
  ///
  /// @param delegate the engine to forward to, which is closed when this engine is closed
  protected ForwardingEngine(PacketEngine delegate) {
    this.delegate = delegate;
  }

  /// Returns the delegate.
  protected final PacketEngine delegate() {
    return delegate;
  }

  @Override
  public PacketPort open(PortOptions options, DatagramHandler handler) {
    return delegate.open(options, handler);
  }

  @Override
  public int doWork() {
    return delegate.doWork();
  }

  @Override
  public void await(long timeoutNs) {
    delegate.await(timeoutNs);
  }

  @Override
  public void wakeup() {
    delegate.wakeup();
  }

  @Override
  public boolean addDevice(PolledDevice device) {
    return delegate.addDevice(device);
  }

  @Override
  public void removeDevice(PolledDevice device) {
    delegate.removeDevice(device);
  }

  @Override
  public boolean enableGro(PacketPort port) {
    return delegate.enableGro(port);
  }

  @Override
  public void release(long frame) {
    delegate.release(frame);
  }

  @Override
  public BackendReport report() {
    return delegate.report();
  }

  @Override
  public List<PacketPort> ports() {
    return delegate.ports();
  }

  @Override
  public TrafficCounters counters() {
    return delegate.counters();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
