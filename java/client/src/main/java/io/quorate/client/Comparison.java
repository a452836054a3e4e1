package io.quorate.client;

/// A condition of a transaction: compares the stored value or metadata of a key with an operand.
///
/// For a key that does not exist, version, revisions and lease are 0, and a comparison of its value
/// is false.
public sealed interface Comparison {
  ByteSequence key();

  Relation relation();

  /// Returns a condition that holds if the key does not exist.
  static Comparison absent(ByteSequence key) {
    return new OfNumber(key, Field.VERSION, Relation.EQUAL, 0);
  }

  static Comparison absent(String key) {
    return absent(ByteSequence.of(key));
  }

  /// Returns a condition that holds if the key has not been written or deleted since it was read.
  static Comparison unchanged(KeyValue read) {
    return new OfNumber(read.key(), Field.MOD_REVISION, Relation.EQUAL, read.modRevision());
  }

  /// How the stored value must relate to the operand.
  enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  /// The numeric metadata of a key.
  enum Field {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    LEASE
  }

  /// A condition that compares the value of a key, byte by byte.
  record OfValue(ByteSequence key, Relation relation, ByteSequence value) implements Comparison {}

  /// Compares a number of the key's metadata.
  record OfNumber(ByteSequence key, Field field, Relation relation, long number)
      implements Comparison {}
}
