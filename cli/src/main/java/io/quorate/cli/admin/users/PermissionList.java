package io.quorate.cli.admin.users;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import java.util.List;
import java.util.Locale;

/// Prints the permissions of roles.
final class PermissionList {
  private static final KeyRange ALL = KeyRange.prefix(ByteSequence.EMPTY);

  /// The permissions that are shown for the role `root`. That role allows everything, even if it
  /// was never added.
  static final List<Permission> OF_ROOT = List.of(new Permission(Permission.Access.READWRITE, ALL));

  private final Table table = new Table("ROLE", "GROUP", "ACCESS", "KEYS");
  private final JsonArray array = new JsonArray();

  void add(String role, String group, List<Permission> permissions) {
    var name = Text.cell(ByteSequence.of(role));
    if (permissions.isEmpty()) {
      table.row(name, group, "none", "");
    }
    for (var each : permissions) {
      table.row(name, group, name(each.access()), describe(each.range()));
      var object = json(role, group, each.range());
      object.addProperty("access", name(each.access()));
      array.add(object);
    }
  }

  /// Prints the collected permissions, as a table or as JSON.
  ///
  /// @param object receives the permissions, if the output is JSON
  void print(Output output, JsonObject object) {
    if (output.isJson()) {
      object.add("permissions", array);
      output.json(object);
    } else {
      output.table(table);
    }
  }

  static String name(Permission.Access access) {
    return access.name().toLowerCase(Locale.ROOT);
  }

  static JsonObject json(String role, String group, KeyRange range) {
    var object = Json.object("role", role, "group", group);
    Json.put(object, "key", range.key());
    Json.put(object, "rangeEnd", range.end());
    return object;
  }

  static String describe(KeyRange range) {
    var key = Text.cell(range.key());
    if (range.end().length() == 0) {
      return "key " + key;
    } else if (range.end().equals(ALL.end())) {
      return KeyRange.from(range.key()).equals(ALL) ? "all keys" : "keys from " + key;
    }
    return range.equals(KeyRange.prefix(range.key()))
        ? "prefix " + key
        : "keys from %s to before %s".formatted(key, Text.cell(range.end()));
  }
}
