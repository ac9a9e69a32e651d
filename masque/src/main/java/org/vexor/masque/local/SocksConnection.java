package org.vexor.masque.local;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.socksx.v5.DefaultSocks5CommandResponse;
import io.netty.handler.codec.socksx.v5.DefaultSocks5InitialResponse;
import io.netty.handler.codec.socksx.v5.DefaultSocks5PasswordAuthResponse;
import io.netty.handler.codec.socksx.v5.Socks5AddressType;
import io.netty.handler.codec.socksx.v5.Socks5AuthMethod;
import io.netty.handler.codec.socksx.v5.Socks5CommandRequest;
import io.netty.handler.codec.socksx.v5.Socks5CommandRequestDecoder;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import io.netty.handler.codec.socksx.v5.Socks5CommandType;
import io.netty.handler.codec.socksx.v5.Socks5InitialRequest;
import io.netty.handler.codec.socksx.v5.Socks5InitialRequestDecoder;
import io.netty.handler.codec.socksx.v5.Socks5Message;
import io.netty.handler.codec.socksx.v5.Socks5PasswordAuthRequest;
import io.netty.handler.codec.socksx.v5.Socks5PasswordAuthRequestDecoder;
import io.netty.handler.codec.socksx.v5.Socks5PasswordAuthStatus;
import io.netty.handler.codec.socksx.v5.Socks5ServerEncoder;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.util.Optional;

/// Performs the server side of the SOCKS5 handshake (RFC 1928, RFC 1929) on one connection, and
/// executes the client's command. Confined to the connection's event loop.
final class SocksConnection extends HandshakeHandler {
  private SocksConnection(SocksServices services) {
    super(services);
  }

  /// Installs the SOCKS handlers on a new connection. [ProtocolDetector] replaces them if the
  /// client turns out to use HTTP.
  static void install(Channel channel, SocksServices services) {
    channel
        .pipeline()
        .addLast(new ProtocolDetector(services))
        .addLast(DECODER, new Socks5InitialRequestDecoder())
        .addLast(ENCODER, Socks5ServerEncoder.DEFAULT)
        .addLast(new SocksConnection(services));
  }

  @Override
  void message(ChannelHandlerContext context, Object decoded) {
    if (!(decoded instanceof Socks5Message message)) {
      close(context);
      return;
    }
    if (message.decoderResult().isFailure()) {
      services.counters().malformed.increment();
      close(context);
      return;
    }
    switch (message) {
      case Socks5InitialRequest initialRequest -> negotiateMethod(context, initialRequest);
      case Socks5PasswordAuthRequest authRequest -> authenticate(context, authRequest);
      case Socks5CommandRequest command -> command(context, command);
      default -> close(context);
    }
  }

  private void negotiateMethod(ChannelHandlerContext context, Socks5InitialRequest initialRequest) {
    Socks5AuthMethod requiredMethod =
        services.login().isPresent() ? Socks5AuthMethod.PASSWORD : Socks5AuthMethod.NO_AUTH;
    if (!initialRequest.authMethods().contains(requiredMethod)) {
      services.counters().authenticationFailures.increment();
      respondAndClose(context, new DefaultSocks5InitialResponse(Socks5AuthMethod.UNACCEPTED));
      return;
    }
    var _ = context.writeAndFlush(new DefaultSocks5InitialResponse(requiredMethod));
    context
        .pipeline()
        .replace(
            DECODER,
            DECODER,
            services.login().isPresent()
                ? new Socks5PasswordAuthRequestDecoder()
                : new Socks5CommandRequestDecoder());
  }

  private void authenticate(ChannelHandlerContext context, Socks5PasswordAuthRequest authRequest) {
    boolean isValid =
        services
            .login()
            .filter(expected -> expected.matches(authRequest.username(), authRequest.password()))
            .isPresent();
    if (!isValid) {
      services.counters().authenticationFailures.increment();
      respondAndClose(
          context, new DefaultSocks5PasswordAuthResponse(Socks5PasswordAuthStatus.FAILURE));
      return;
    }
    var _ =
        context.writeAndFlush(
            new DefaultSocks5PasswordAuthResponse(Socks5PasswordAuthStatus.SUCCESS));
    context.pipeline().replace(DECODER, DECODER, new Socks5CommandRequestDecoder());
  }

  private void command(ChannelHandlerContext context, Socks5CommandRequest command) {
    onRequestComplete(context);
    if (command.type().equals(Socks5CommandType.CONNECT)) {
      connect(context, command);
    } else if (command.type().equals(Socks5CommandType.UDP_ASSOCIATE)) {
      SocksAssociation.open(
          services,
          context.channel(),
          address -> context.executor().execute(() -> onAssociated(context, address)));
    } else {
      respondAndClose(context, response(Socks5CommandStatus.COMMAND_UNSUPPORTED));
    }
  }

  /// Creates a command response whose bound address is unspecified.
  private static DefaultSocks5CommandResponse response(Socks5CommandStatus status) {
    return new DefaultSocks5CommandResponse(status, Socks5AddressType.IPv4, "0.0.0.0", 0);
  }

  private void onAssociated(ChannelHandlerContext context, Optional<InetSocketAddress> address) {
    if (address.isEmpty()) {
      services.counters().requestsFailed.increment();
      respondAndClose(context, response(Socks5CommandStatus.FAILURE));
      return;
    }
    InetSocketAddress udpAddress = address.get();
    var _ =
        context.writeAndFlush(
            new DefaultSocks5CommandResponse(
                Socks5CommandStatus.SUCCESS,
                udpAddress.getAddress() instanceof Inet4Address
                    ? Socks5AddressType.IPv4
                    : Socks5AddressType.IPv6,
                udpAddress.getAddress().getHostAddress(),
                udpAddress.getPort()));
    // Resume reading to detect when the client closes the connection, which ends the association.
    context.channel().config().setAutoRead(true);
  }

  private void connect(ChannelHandlerContext context, Socks5CommandRequest command) {
    String host = command.dstAddr();
    boolean isIpv6 = host.indexOf(':') >= 0;
    String target = (isIpv6 ? "[" + host + "]" : host) + ":" + command.dstPort();
    if (host.isEmpty()
        || command.dstPort() == 0
        || !host.chars().allMatch(SocksConnection::isHostCharacter)) {
      respondAndClose(context, response(Socks5CommandStatus.ADDRESS_UNSUPPORTED));
      return;
    }
    connect(
        context,
        target,
        () -> response(Socks5CommandStatus.SUCCESS),
        status -> respondAndClose(context, response(status)));
  }

  /// Returns whether a character may appear in a host name or address. Any further validation is
  /// left to the proxy.
  static boolean isHostCharacter(int c) {
    return c > ' ' && c <= '~' && "/?#@[]\\\"<>".indexOf(c) < 0;
  }
}
