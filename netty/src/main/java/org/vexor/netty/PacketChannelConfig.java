package org.vexor.netty;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MessageSizeEstimator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramChannelConfig;
import io.netty.channel.unix.UnixChannelOption;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;

/// The options of a [PacketDatagramChannel]. Buffer sizes and address and port reuse must be set
/// before `bind`, and `DATAGRAM_CHANNEL_ACTIVE_ON_REGISTRATION` before registration; the others can
/// change at any time. An option that the backend does not support throws, either when it is set
/// or, on an unbound channel, at `bind`.
///
/// `RECVBUF_ALLOCATOR` only limits the messages per read loop. Receive buffers are the engine's
/// frames, so the engine determines their size.
@API(status = API.Status.STABLE)
public final class PacketChannelConfig extends DefaultChannelConfig
    implements DatagramChannelConfig {
  /// If true, the channel fires an [UndeliveredDatagram] event for each ICMP port unreachable
  /// error.
  public static final ChannelOption<Boolean> REPORT_UNDELIVERED =
      ChannelOption.valueOf(PacketChannelConfig.class, "REPORT_UNDELIVERED");

  /// If true, sent datagrams are never fragmented by IP; see [PortSetting#UNFRAGMENTED].
  public static final ChannelOption<Boolean> UNFRAGMENTED =
      ChannelOption.valueOf(PacketChannelConfig.class, "UNFRAGMENTED");

  /// The firewall mark of sent datagrams; see [PortSetting#MARK].
  public static final ChannelOption<Integer> SO_MARK =
      ChannelOption.valueOf(PacketChannelConfig.class, "SO_MARK");

  /// Supplies the default buffer sizes. Its address is not used.
  private static final PortOptions DEFAULTS = PortOptions.bind(Endpoint.loopback(0));

  private record OptionAccessor(Supplier<@Nullable Object> get, Consumer<Object> set) {}

  private final PacketDatagramChannel packetChannel;
  private final Map<ChannelOption<?>, OptionAccessor> options = new HashMap<>();
  private final Map<PortSetting, Integer> settings = new EnumMap<>(PortSetting.class);
  private volatile int receiveBufferBytes = DEFAULTS.receiveBufferBytes();
  private volatile int sendBufferBytes = DEFAULTS.sendBufferBytes();
  private volatile boolean reuseAddress;
  private volatile boolean reusePort;
  private volatile boolean activeOnRegistration;
  private volatile @Nullable NetworkInterface networkInterface;

  // DATAGRAM_CHANNEL_ACTIVE_ON_REGISTRATION is deprecated, but has no replacement.
  @SuppressWarnings({"deprecation", "this-escape"})
  PacketChannelConfig(PacketDatagramChannel channel) {
    super(channel, new FixedRecvByteBufAllocator(2048));
    packetChannel = channel;
    option(ChannelOption.SO_BROADCAST, this::isBroadcast, this::setBroadcast);
    option(ChannelOption.SO_RCVBUF, this::getReceiveBufferSize, this::setReceiveBufferSize);
    option(ChannelOption.SO_SNDBUF, this::getSendBufferSize, this::setSendBufferSize);
    option(ChannelOption.SO_REUSEADDR, this::isReuseAddress, this::setReuseAddress);
    option(UnixChannelOption.SO_REUSEPORT, this::isReusePort, this::setReusePort);
    option(ChannelOption.IP_TOS, this::getTrafficClass, this::setTrafficClass);
    option(ChannelOption.IP_MULTICAST_ADDR, this::getInterface, this::setInterface);
    option(ChannelOption.IP_MULTICAST_IF, this::getNetworkInterface, this::setNetworkInterface);
    option(ChannelOption.IP_MULTICAST_TTL, this::getTimeToLive, this::setTimeToLive);
    option(SO_MARK, () -> get(PortSetting.MARK, 0), mark -> set(PortSetting.MARK, mark));
    option(REPORT_UNDELIVERED, this::reportsUndelivered, this::reportUndelivered);
    option(
        UNFRAGMENTED,
        () -> get(PortSetting.UNFRAGMENTED, 0) != 0,
        on -> set(PortSetting.UNFRAGMENTED, on ? 1 : 0));
    option(
        ChannelOption.IP_MULTICAST_LOOP_DISABLED,
        this::isLoopbackModeDisabled,
        this::setLoopbackModeDisabled);
    option(
        ChannelOption.DATAGRAM_CHANNEL_ACTIVE_ON_REGISTRATION,
        this::isActiveOnRegistration,
        this::setActiveOnRegistration);
  }

  @SuppressWarnings("unchecked") // A ChannelOption<T> only carries values of type T.
  private <T> void option(
      ChannelOption<T> option, Supplier<? extends @Nullable T> get, Consumer<T> set) {
    options.put(option, new OptionAccessor(get::get, value -> set.accept((T) value)));
  }

  /// Returns the options with which to open a port that is bound to `localEndpoint`.
  PortOptions portOptions(Endpoint localEndpoint) {
    return new PortOptions(
        localEndpoint, receiveBufferBytes, sendBufferBytes, reusePort, reuseAddress);
  }

  /// Applies the stored settings to a newly opened port.
  ///
  /// @throws PortException if the backend does not support a setting, or the kernel rejects it
  synchronized void apply(PacketPort port) {
    settings.forEach(
        (setting, value) -> {
          if (!port.set(setting, value)) {
            throw new PortException(unsupportedMessage(port, setting));
          }
        });
  }

  private static String unsupportedMessage(PacketPort port, PortSetting setting) {
    return "the backend of port " + port.localEndpoint() + " does not support " + setting;
  }

  /// Applies a setting to the port if the channel is bound, and stores it for [#apply].
  private synchronized void set(PortSetting setting, int value) {
    packetChannel
        .ports()
        .forEach(
            port -> {
              try {
                if (!port.set(setting, value)) {
                  throw new ChannelException(unsupportedMessage(port, setting));
                }
              } catch (PortException e) {
                throw new ChannelException(e.getMessage(), e);
              }
            });
    settings.put(setting, value);
  }

  private synchronized int get(PortSetting setting, int defaultValue) {
    return settings.getOrDefault(setting, defaultValue);
  }

  private void checkUnbound(String option) {
    if (packetChannel.port().isPresent()) {
      throw new ChannelException(option + " must be set before the channel is bound");
    }
  }

  private boolean reportsUndelivered() {
    return get(PortSetting.REPORT_UNDELIVERED, 0) != 0;
  }

  private void reportUndelivered(boolean on) {
    set(PortSetting.REPORT_UNDELIVERED, on ? 1 : 0);
  }

  @Override
  public Map<ChannelOption<?>, Object> getOptions() {
    return getOptions(
        super.getOptions(), options.keySet().toArray(new ChannelOption<?>[options.size()]));
  }

  @Override
  @SuppressWarnings({"unchecked", "NullAway"}) // Netty expects null for an unset option.
  public <T> T getOption(ChannelOption<T> option) {
    OptionAccessor accessor = options.get(option);
    return accessor == null ? super.getOption(option) : (T) accessor.get().get();
  }

  @Override
  public <T> boolean setOption(ChannelOption<T> option, T value) {
    OptionAccessor accessor = options.get(option);
    if (accessor == null) {
      return super.setOption(option, value);
    }
    validate(option, value);
    accessor.set().accept(value);
    return true;
  }

  boolean isActiveOnRegistration() {
    return activeOnRegistration;
  }

  private void setActiveOnRegistration(boolean active) {
    if (channel.isRegistered()) {
      throw new IllegalStateException("can only be changed before the channel is registered");
    }
    activeOnRegistration = active;
  }

  /// Enables generic receive offload on the channel's port; see
  /// [org.vexor.packet.PacketEngine#enableGro]. Call it only on the event loop.
  ///
  /// @return false if the channel is not bound, or its backend does not support it
  public boolean enableGro() {
    return packetChannel.port().filter(packetChannel.loop().engine()::enableGro).isPresent();
  }

  /// Returns whether `SO_REUSEPORT` is set.
  public boolean isReusePort() {
    return reusePort;
  }

  /// Sets `SO_REUSEPORT`, so that a channel on each event loop can share one port number.
  public PacketChannelConfig setReusePort(boolean reuse) {
    checkUnbound("SO_REUSEPORT");
    reusePort = reuse;
    return this;
  }

  @Override
  public int getSendBufferSize() {
    return sendBufferBytes;
  }

  @Override
  public PacketChannelConfig setSendBufferSize(int bytes) {
    checkUnbound("SO_SNDBUF");
    sendBufferBytes = bytes;
    return this;
  }

  @Override
  public int getReceiveBufferSize() {
    return receiveBufferBytes;
  }

  @Override
  public PacketChannelConfig setReceiveBufferSize(int bytes) {
    checkUnbound("SO_RCVBUF");
    receiveBufferBytes = bytes;
    return this;
  }

  @Override
  public int getTrafficClass() {
    return get(PortSetting.TRAFFIC_CLASS, 0);
  }

  @Override
  public PacketChannelConfig setTrafficClass(int trafficClass) {
    set(PortSetting.TRAFFIC_CLASS, trafficClass);
    return this;
  }

  @Override
  public boolean isReuseAddress() {
    return reuseAddress;
  }

  @Override
  public PacketChannelConfig setReuseAddress(boolean reuse) {
    checkUnbound("SO_REUSEADDR");
    reuseAddress = reuse;
    return this;
  }

  @Override
  public boolean isBroadcast() {
    return get(PortSetting.BROADCAST, 0) != 0;
  }

  @Override
  public PacketChannelConfig setBroadcast(boolean broadcast) {
    if (broadcast != isBroadcast()) {
      set(PortSetting.BROADCAST, broadcast ? 1 : 0);
    }
    return this;
  }

  @Override
  public boolean isLoopbackModeDisabled() {
    return get(PortSetting.MULTICAST_LOOPBACK, 1) == 0;
  }

  @Override
  public PacketChannelConfig setLoopbackModeDisabled(boolean disabled) {
    set(PortSetting.MULTICAST_LOOPBACK, disabled ? 0 : 1);
    return this;
  }

  @Override
  public int getTimeToLive() {
    return get(PortSetting.MULTICAST_HOPS, 1);
  }

  @Override
  public PacketChannelConfig setTimeToLive(int hops) {
    set(PortSetting.MULTICAST_HOPS, hops);
    return this;
  }

  @Override
  public @Nullable InetAddress getInterface() {
    NetworkInterface multicastInterface = networkInterface;
    return multicastInterface == null
        ? null
        : multicastInterface.inetAddresses().findFirst().orElse(null);
  }

  @Override
  public PacketChannelConfig setInterface(InetAddress address) {
    try {
      NetworkInterface owner = NetworkInterface.getByInetAddress(address);
      if (owner == null) {
        throw new ChannelException("no interface of this host has the address " + address);
      }
      return setNetworkInterface(owner);
    } catch (SocketException e) {
      throw new ChannelException(e);
    }
  }

  @Override
  public @Nullable NetworkInterface getNetworkInterface() {
    return networkInterface;
  }

  @Override
  public PacketChannelConfig setNetworkInterface(NetworkInterface multicastInterface) {
    set(PortSetting.MULTICAST_INTERFACE, multicastInterface.getIndex());
    networkInterface = multicastInterface;
    return this;
  }

  @Override
  protected void autoReadCleared() {
    packetChannel.stopReading();
  }

  @Override
  @Deprecated
  public PacketChannelConfig setMaxMessagesPerRead(int messages) {
    super.setMaxMessagesPerRead(messages);
    return this;
  }

  @Override
  public PacketChannelConfig setWriteSpinCount(int count) {
    super.setWriteSpinCount(count);
    return this;
  }

  @Override
  public PacketChannelConfig setConnectTimeoutMillis(int millis) {
    super.setConnectTimeoutMillis(millis);
    return this;
  }

  @Override
  public PacketChannelConfig setAllocator(ByteBufAllocator allocator) {
    super.setAllocator(allocator);
    return this;
  }

  @Override
  public PacketChannelConfig setRecvByteBufAllocator(RecvByteBufAllocator allocator) {
    super.setRecvByteBufAllocator(allocator);
    return this;
  }

  @Override
  public PacketChannelConfig setAutoRead(boolean autoRead) {
    super.setAutoRead(autoRead);
    return this;
  }

  @Override
  public PacketChannelConfig setAutoClose(boolean autoClose) {
    super.setAutoClose(autoClose);
    return this;
  }

  @Override
  public PacketChannelConfig setMessageSizeEstimator(MessageSizeEstimator estimator) {
    super.setMessageSizeEstimator(estimator);
    return this;
  }

  @Override
  public PacketChannelConfig setWriteBufferWaterMark(WriteBufferWaterMark mark) {
    super.setWriteBufferWaterMark(mark);
    return this;
  }
}
