package io.quorate.cli.data;

import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.KeyValue;
import java.util.List;

/// A table of keys with their values and metadata.
final class KeyValueTable {
  private KeyValueTable() {}

  static Table of(List<KeyValue> keyValues) {
    var table = new Table("KEY", "VALUE", "CREATED", "MODIFIED", "VERSION", "LEASE");
    for (var each : keyValues) {
      table.row(
          Text.cell(each.key()),
          Text.cell(each.value()),
          each.createRevision(),
          each.modRevision(),
          each.version(),
          each.lease() == 0 ? "" : Text.id(each.lease()));
    }
    return table;
  }
}
