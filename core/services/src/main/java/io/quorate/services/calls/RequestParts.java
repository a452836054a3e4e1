package io.quorate.services.calls;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.ApiMethod;
import java.io.IOException;

/// Counts the *parts* of an encoded request: its messages, the elements of its lists, and its
/// unknown fields. The number matters because a parser creates objects for each part, and a part
/// can be encoded in only two bytes. Counting allocates nothing.
final class RequestParts {
  /// The maximum nesting depth of the messages in a request. The parsers already refuse messages at
  /// a lower depth than this.
  private static final int MAX_DEPTH = 300;

  private final CodedInputStream in;
  private final long most;
  private long count;

  private RequestParts(Bytes request, long most) {
    this.in = CodedInputStream.newInstance(request.array(), request.offset(), request.length());
    this.most = most;
  }

  /// Counts the parts of an encoded request of a method.
  ///
  /// @param most counting stops once the count exceeds this number
  /// @return the number of parts, or -1 if the request is malformed
  static long of(ApiMethod<?> method, Bytes request, long most) {
    if (!(method.descriptor().getSchemaDescriptor()
        instanceof ProtoMethodDescriptorSupplier schema)) {
      return 0; // the request is not protobuf, and its service limits what it decodes
    }
    var parts = new RequestParts(request, most);
    try {
      return parts.add(schema.getMethodDescriptor().getInputType(), 0) ? parts.count : -1;
    } catch (IOException e) {
      return -1;
    }
  }

  /// Adds the parts of one message to the count.
  ///
  /// @return false if the message is nested too deeply
  private boolean add(Descriptor type, int depth) throws IOException {
    int openGroups = 0;
    while (count <= most && !in.isAtEnd()) {
      int tag = in.readTag();
      int wire = WireFormat.getTagWireType(tag);
      var field = openGroups > 0 ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (wire == WireFormat.WIRETYPE_START_GROUP) {
        openGroups++;
        count++;
      } else if (wire == WireFormat.WIRETYPE_END_GROUP) {
        openGroups--;
      } else if (field == null || wire != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        count += field != null && isSingle(field, wire) ? 0 : 1;
        in.skipField(tag);
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        count++;
        int outer = in.pushLimit(in.readRawVarint32());
        if (depth == MAX_DEPTH || !add(field.getMessageType(), depth + 1)) {
          return false;
        }
        in.popLimit(outer);
      } else {
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        count += isSingle(field, wire) ? 0 : field.isPackable() ? 1 + length : 1;
      }
    }
    return true;
  }

  /// Whether a parser keeps only the last value of a field. A field that arrives with an unexpected
  /// wire type counts as unknown instead.
  private static boolean isSingle(FieldDescriptor field, int wire) {
    return !field.isRepeated() && field.getLiteType().getWireType() == wire;
  }
}
