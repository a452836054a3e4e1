package io.quorate.cli.options;

import io.quorate.node.settings.Protocols;
import io.quorate.server.config.UsageException;
import java.util.Iterator;
import java.util.Locale;

/// The names of protocols, for help texts and completion.
public final class ProtocolNames implements Iterable<String> {
  /// Returns the name of the protocol that the user has typed, in lower case.
  ///
  /// @throws UsageException if there is no such protocol
  public static String parse(String typed) {
    var name = typed.strip().toLowerCase(Locale.ROOT);
    if (!Protocols.names().contains(name)) {
      throw new UsageException(
          "there is no protocol \"%s\": use one of %s"
              .formatted(typed, String.join(", ", Protocols.names())));
    }
    return name;
  }

  @Override
  public Iterator<String> iterator() {
    return Protocols.names().iterator();
  }
}
