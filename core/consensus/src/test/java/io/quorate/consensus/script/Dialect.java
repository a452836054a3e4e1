package io.quorate.consensus.script;

import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Message;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Status;
import java.util.List;

/// The protocol-specific parts of a [Scene], such as the format of messages.
public interface Dialect {
  Protocol protocol();

  String of(Message message);

  String of(JournalRecord record);

  /// Formats a term, with the protocol's word for it.
  default String term(long term) {
    return "term " + term;
  }

  default String of(Status status) {
    return "%s, %s, decided %d, last %d"
        .formatted(
            status.role(), term(status.leadership().term()), status.decided(), status.last());
  }

  /// Runs a command of the protocol that sets the journal of a member before its first start.
  ///
  /// @param arguments the arguments after the member
  List<JournalRecord> records(String command, List<String> arguments);
}
