package io.quorate.simulation.workloads;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.WireFormat;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.services.etcd.EtcdServices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A request that is small enough for a node to accept, and that costs as much work as possible.
/// Tests send the same requests to simulated and to real nodes.
///
/// @param shape a description of what makes the request expensive
public record HeavyRequest(MethodDescriptor method, String shape, Bytes encoded) {
  /// The prefix of all keys in the heavy transactions that are valid.
  public static final String PREFIX = "user/";

  private static final int BYTES = 900_000;

  /// A number of elements for a repeated field that is just within the limit for one request.
  private static final int PARTS = 49_000;

  /// A protobuf field number that is higher than any that a request uses.
  private static final int UNKNOWN_FIELD = 100;

  /// The heavy requests of all methods. Each method's requests are built when they are needed.
  public static Stream<HeavyRequest> all() {
    return EtcdServices.SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getSchemaDescriptor())
        .map(ProtoMethodDescriptorSupplier.class::cast)
        .flatMap(schema -> of(schema.getMethodDescriptor()).stream());
  }

  /// Returns the full name of the request's method, such as `etcdserverpb.KV/Put`.
  public String methodName() {
    return method.getService().getFullName() + "/" + method.getName();
  }

  @Override
  public String toString() {
    return methodName() + " with " + shape;
  }

  private static List<HeavyRequest> of(MethodDescriptor method) {
    var all = new ArrayList<HeavyRequest>();
    var groups = new WireWriter();
    groups.varint(UNKNOWN_FIELD << 3 | WireFormat.WIRETYPE_START_GROUP);
    groups.varint(UNKNOWN_FIELD << 3 | WireFormat.WIRETYPE_END_GROUP);
    all.add(new HeavyRequest(method, "unknown groups", repeated(groups.toBytes(), BYTES / 4)));
    addFields(method, List.of(method.getInputType()), inner -> inner, all);
    if (method.getInputType().getName().equals("TxnRequest")) {
      var wide = new WireWriter();
      for (int key = 0; key < 20_000; key++) {
        wide.raw(field(2, put(key)));
      }
      all.add(new HeavyRequest(method, "a deep list of puts", nested(wide.toBytes(), 120)));
      all.add(new HeavyRequest(method, "a deep tree of puts", nested(tree(0, 1 << 13), 110)));
    }
    return all;
  }

  /// Adds requests to `all` that are expensive for a node, because they fill one field with many
  /// elements or bytes. It does so for the fields of one message type. `path` leads from the
  /// request's type to that nested type.
  ///
  /// @param wrap turns an encoded message of that type into a whole request
  private static void addFields(
      MethodDescriptor method,
      List<Descriptor> path,
      UnaryOperator<Bytes> wrap,
      List<HeavyRequest> all) {
    for (var field : path.getLast().getFields()) {
      int number = field.getNumber();
      var name = field.getFullName();
      if (field.isRepeated() && !field.isPackable()) {
        for (int count : List.of(PARTS, BYTES / 2)) {
          var list = repeated(field(number, Bytes.EMPTY), count);
          all.add(new HeavyRequest(method, count + " times " + name, wrap.apply(list)));
        }
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        if (!path.contains(field.getMessageType())) {
          var deeper = Stream.concat(path.stream(), Stream.of(field.getMessageType())).toList();
          addFields(method, deeper, inner -> wrap.apply(field(number, inner)), all);
        }
      } else if (field.isPackable()
          || field.getLiteType().getWireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        var value = field(number, repeated(Bytes.utf8("x"), BYTES));
        all.add(new HeavyRequest(method, "a long " + name, wrap.apply(value)));
      }
    }
  }

  /// A valid transaction with one operation in each branch.
  private static Bytes tree(int from, int keys) {
    var out = new WireWriter();
    int half = keys / 2;
    out.raw(field(2, half == 1 ? put(from) : field(4, tree(from, half))));
    out.raw(field(3, half == 1 ? put(from + 1) : field(4, tree(from + half, half))));
    return out.toBytes();
  }

  private static Bytes put(int key) {
    return field(2, field(1, Bytes.utf8(PREFIX + key)));
  }

  private static Bytes nested(Bytes txn, int depth) {
    return depth == 0 ? txn : nested(field(2, field(4, txn)), depth - 1);
  }

  private static Bytes field(int number, Bytes content) {
    var out = new WireWriter(content.length() + 8);
    out.varint(number << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.bytes(content);
    return out.toBytes();
  }

  private static Bytes repeated(Bytes part, int count) {
    var all = new byte[part.length() * count];
    System.arraycopy(part.array(), part.offset(), all, 0, part.length());
    for (int done = part.length(); done < all.length; done *= 2) {
      System.arraycopy(all, 0, all, done, Math.min(done, all.length - done));
    }
    return Bytes.of(all);
  }
}
