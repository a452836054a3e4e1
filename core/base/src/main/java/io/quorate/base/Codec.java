package io.quorate.base;

/// The binary encoding of a type. `read(write(x))` equals `x`.
public interface Codec<T> {
  void write(T value, WireWriter out);

  /// Reads one value.
  ///
  /// @throws MalformedException if the bytes are not a valid encoding
  T read(WireReader in) throws MalformedException;

  /// Encodes one value.
  default Bytes encode(T value) {
    var out = new WireWriter();
    write(value, out);
    return out.toBytes();
  }

  /// Decodes one value, which must use all bytes.
  ///
  /// @throws MalformedException if bytes are left over or the encoding is not valid
  default T decode(Bytes bytes) throws MalformedException {
    var in = new WireReader(bytes);
    var value = read(in);
    in.expectEnd();
    return value;
  }
}
