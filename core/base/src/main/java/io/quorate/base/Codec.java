package io.quorate.base;

import java.util.List;
import java.util.function.BiConsumer;

/// The binary encoding of a type. `read(write(x))` equals `x`.
public interface Codec<T> {
  void write(T value, WireWriter out);

  /// Reads one value.
  ///
  /// @throws MalformedException if the bytes are not a valid encoding
  T read(WireReader in) throws MalformedException;

  /// A function that decodes a value: the reading half of a [Codec].
  interface Reader<T> {
    T read(WireReader in) throws MalformedException;
  }

  /// A codec made of two functions. It is a record because the JIT compiler treats the fields of a
  /// record as final, and so inlines the functions of a constant codec.
  record Of<T>(BiConsumer<T, WireWriter> writer, Reader<T> reader) implements Codec<T> {
    @Override
    public void write(T value, WireWriter out) {
      writer.accept(value, out);
    }

    @Override
    public T read(WireReader in) throws MalformedException {
      return reader.read(in);
    }
  }

  static <T> Codec<T> of(BiConsumer<T, WireWriter> writer, Reader<T> reader) {
    return new Of<>(writer, reader);
  }

  /// The codec of a list: its size, and then its items.
  ///
  /// @param bytesEach the minimum size of an encoded item; see [WireReader#size]
  default Codec<List<T>> list(int bytesEach) {
    return of((items, out) -> out.list(items, this::write), in -> in.list(bytesEach, this::read));
  }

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
