package io.quorate.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorate.client.ByteSequence;
import io.quorate.client.DeleteResult;
import io.quorate.client.Found;
import io.quorate.client.KeyValue;
import io.quorate.client.Operation;
import io.quorate.client.OperationResult;
import io.quorate.client.PutResult;
import io.quorate.client.Query;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import java.util.Collection;
import java.util.function.Function;

/// Converts results to JSON. `docs/reference/json-output.md` documents the field names.
public final class Json {
  private Json() {}

  /// Builds a JSON object from alternating names and values.
  ///
  /// @param fields a name, its value, the next name, and so on. A value is a text, a number, a
  ///   boolean, or JSON
  public static JsonObject object(Object... fields) {
    var object = new JsonObject();
    for (int i = 0; i < fields.length; i += 2) {
      var name = (String) fields[i];
      switch (fields[i + 1]) {
        case String text -> object.addProperty(name, text);
        case Number number -> object.addProperty(name, number);
        case Boolean flag -> object.addProperty(name, flag);
        default -> object.add(name, (JsonElement) fields[i + 1]);
      }
    }
    return object;
  }

  /// Adds a text field. Bytes that are not UTF-8 are encoded in base 64, and `Base64` is appended
  /// to the name.
  public static void put(JsonObject object, String name, ByteSequence bytes) {
    Text.utf8(bytes)
        .ifPresentOrElse(
            text -> object.addProperty(name, text),
            () -> object.addProperty(name + "Base64", Text.base64(bytes)));
  }

  public static <T> JsonArray array(Collection<T> all, Function<T, ? extends JsonElement> form) {
    var array = new JsonArray();
    all.forEach(each -> array.add(form.apply(each)));
    return array;
  }

  public static JsonObject of(KeyValue kv) {
    var object = new JsonObject();
    put(object, "key", kv.key());
    put(object, "value", kv.value());
    object.addProperty("createRevision", kv.createRevision());
    object.addProperty("modRevision", kv.modRevision());
    object.addProperty("version", kv.version());
    if (kv.lease() != 0) {
      object.addProperty("lease", Text.id(kv.lease()));
    }
    return object;
  }

  public static JsonObject of(PutResult result) {
    var object = new JsonObject();
    object.addProperty("revision", result.revision());
    var previous = result.previous();
    if (previous != null) {
      object.add("previous", of(previous));
    }
    return object;
  }

  /// Converts the result of a get to JSON.
  ///
  /// @param query the query that was answered, which may exclude values
  public static JsonObject of(Found found, Query query) {
    var object = new JsonObject();
    object.addProperty("revision", found.revision());
    object.addProperty("count", found.count());
    object.addProperty("more", found.more());
    boolean isKeysOnly = query.part() == Query.Part.KEYS;
    object.add(
        "keyValues",
        array(
            found.keyValues(),
            each -> {
              var keyValue = of(each);
              if (isKeysOnly) {
                keyValue.remove("value");
              }
              return keyValue;
            }));
    return object;
  }

  public static JsonObject of(DeleteResult result) {
    var object = new JsonObject();
    object.addProperty("revision", result.revision());
    object.addProperty("deleted", result.deleted());
    object.add("previous", array(result.previous(), Json::of));
    return object;
  }

  public static JsonObject of(TransactionResult result, Transaction transaction) {
    var object = new JsonObject();
    object.addProperty("revision", result.revision());
    object.addProperty("succeeded", result.succeeded());
    var operations = result.succeeded() ? transaction.then() : transaction.otherwise();
    var results = new JsonArray();
    for (int i = 0; i < result.results().size(); i++) {
      results.add(of(result.results().get(i), operations.get(i)));
    }
    object.add("results", results);
    return object;
  }

  private static JsonObject of(OperationResult result, Operation operation) {
    var object = new JsonObject();
    switch (result) {
      case PutResult put -> object.add("put", of(put));
      case Found found -> object.add("get", of(found, (Query) operation));
      case DeleteResult delete -> object.add("del", of(delete));
      case TransactionResult txn -> object.add("txn", of(txn, (Transaction) operation));
    }
    return object;
  }
}
