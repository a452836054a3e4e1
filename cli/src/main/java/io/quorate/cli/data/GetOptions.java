package io.quorate.cli.data;

import io.quorate.client.Query;
import io.quorate.server.config.UsageException;
import java.util.Locale;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The arguments of a get, either as a command of its own or within a transaction.
final class GetOptions {
  /// The field to sort by, with etcdctl's names.
  enum Sort {
    KEY(Query.Sort.KEY),
    VERSION(Query.Sort.VERSION),
    CREATE(Query.Sort.CREATE_REVISION),
    MODIFY(Query.Sort.MOD_REVISION),
    VALUE(Query.Sort.VALUE);

    final Query.Sort sort;

    Sort(Query.Sort sort) {
      this.sort = sort;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  enum Order {
    ASCEND,
    DESCEND;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Mixin KeyRangeOptions keys = new KeyRangeOptions();

  @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys.")
  long limit;

  @Option(
      names = "--rev",
      paramLabel = "REVISION",
      description = "Read at this revision (default: the current one).")
  long revision;

  @Option(
      names = "--serializable",
      description = "Read the local state of one node, which may be stale.")
  boolean serializable;

  @Option(names = "--keys-only", description = "Omit the values.")
  boolean keysOnly;

  @Option(names = "--count-only", description = "Print only the number of keys.")
  boolean countOnly;

  @Option(
      names = "--sort-by",
      paramLabel = "WHAT",
      defaultValue = "key",
      description = "Sort by ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  Sort sort = Sort.KEY;

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      defaultValue = "ascend",
      description = "Sort order: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  Order order = Order.ASCEND;

  Query operation() {
    if (keysOnly && countOnly) {
      throw new UsageException("--keys-only and --count-only exclude each other: use one of them");
    }
    var part = keysOnly ? Query.Part.KEYS : countOnly ? Query.Part.COUNT : Query.Part.ALL;
    return Query.of(keys.range())
        .limit(limit)
        .at(revision)
        .serializable(serializable)
        .part(part)
        .sorted(sort.sort, order == Order.DESCEND);
  }
}
