package io.quorate.services.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;

/// Decodes a request.
public interface Reader<Q> {
  /// A reader that returns the bytes undecoded. It is for the methods that accept any bytes,
  /// because their request has no fields.
  Reader<Bytes> UNREAD = request -> request;

  Q read(Bytes request) throws MalformedException, InvalidProtocolBufferException;
}
