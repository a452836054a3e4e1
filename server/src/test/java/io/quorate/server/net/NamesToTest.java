package io.quorate.server.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/// Replaces DNS in the JVM of these tests. A lookup of a name of the test waits until the test
/// answers.
public final class NamesToTest extends InetAddressResolverProvider {
  private static final Map<String, Name> NAMES = new ConcurrentHashMap<>();

  static {
    // As in the command quorate. The JVM loads this class before it caches its first lookup.
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
  }

  /// A host name whose lookups the test observes and answers.
  ///
  /// @param questions one element per lookup
  /// @param answers the addresses for each lookup, between spaces; anything else means that the
  ///   name does not exist
  record Name(String text, BlockingQueue<String> questions, BlockingQueue<String> answers) {
    static Name of(String text) {
      var name = new Name(text, new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
      NAMES.put(text, name);
      return name;
    }
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    var builtin = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        var name = NAMES.get(host);
        if (name == null) {
          return builtin.lookupByName(host, policy);
        }
        name.questions.add(host);
        try {
          return Stream.of(name.answers.take().split(" "))
              .map(InetAddress::ofLiteral)
              .toList()
              .stream();
        } catch (IllegalArgumentException | InterruptedException e) {
          throw new UnknownHostException(host);
        }
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return builtin.lookupByAddress(address);
      }
    };
  }

  @Override
  public String name() {
    return "names to test";
  }
}
