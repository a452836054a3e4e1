package io.quorate.server.rpc;

import io.quorate.api.quorate.CallRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import java.util.HashMap;
import java.util.Map;

/// A request of `quorate.v1.Calls/Multiplex`.
///
/// @param field the number of the field that holds the call; 0 if the request cancels a call
record MultiplexRequest(long id, Map<String, String> metadata, int field, Bytes call) {
  static MultiplexRequest read(Bytes message) throws MalformedException {
    long id = 0;
    var metadata = new HashMap<String, String>();
    String name = null;
    int field = 0;
    var call = Bytes.EMPTY;
    for (var in = new ProtoReader(message); in.next(); ) {
      if (in.numberField() == CallRequest.ID_FIELD_NUMBER) {
        id = in.number();
      } else if (in.bytesField() == CallRequest.METADATA_FIELD_NUMBER && name == null) {
        name = in.bytes().toUtf8();
      } else if (in.bytesField() == CallRequest.METADATA_FIELD_NUMBER) {
        metadata.put(name, in.bytes().toUtf8());
        name = null;
      } else if (in.bytesField() >= CallRequest.PUT_FIELD_NUMBER) {
        field = in.bytesField();
        call = in.bytes();
      }
    }
    if (name != null) {
      throw new MalformedException("the metadata have a name without a value");
    }
    return new MultiplexRequest(id, metadata, field, call);
  }
}
