package org.vexor.solana.http;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/// Resolves each name under [#DOMAIN] to [#FIRST] and [#SECOND], and all others as usual.
public final class TestResolver extends InetAddressResolverProvider {
  static final String DOMAIN = ".two-addresses.test";
  static final String FIRST = "127.0.0.2";
  static final String SECOND = "127.0.0.1";

  @Override
  public InetAddressResolver get(Configuration configuration) {
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        return host.endsWith(DOMAIN)
            ? Stream.of(address(host, FIRST), address(host, SECOND))
            : configuration.builtinResolver().lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return configuration.builtinResolver().lookupByAddress(address);
      }
    };
  }

  private static InetAddress address(String host, String literal) throws UnknownHostException {
    return InetAddress.getByAddress(host, InetAddress.ofLiteral(literal).getAddress());
  }

  @Override
  public String name() {
    return DOMAIN;
  }
}
