package io.quorate.cli.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import java.util.List;

/// An object of the Kubernetes API, or a part of one. Paths are like `status.replicas`. The API
/// leaves out empty fields, so a missing field reads as empty, or as 0.
record Resource(JsonElement json) {
  JsonElement at(String path) {
    var found = json;
    for (var field : path.split("\\.", -1)) {
      boolean exists = found.isJsonObject() && found.getAsJsonObject().has(field);
      found = exists ? found.getAsJsonObject().get(field) : JsonNull.INSTANCE;
    }
    return found;
  }

  String text(String path) {
    return at(path).isJsonNull() ? "" : at(path).getAsString();
  }

  long number(String path) {
    return at(path).isJsonNull() ? 0 : at(path).getAsLong();
  }

  List<Resource> list(String path) {
    return at(path).isJsonNull()
        ? List.of()
        : at(path).getAsJsonArray().asList().stream().map(Resource::new).toList();
  }
}
