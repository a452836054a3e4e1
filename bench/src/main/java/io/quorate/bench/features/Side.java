package io.quorate.bench.features;

import io.quorate.bench.systems.Contender.Product;
import java.util.List;

/// Three running nodes of one system.
interface Side extends AutoCloseable {
  Product system();

  /// Replaces all keys of the system with the given data.
  void fill(Data data) throws Exception;

  /// Rewrites each key twice.
  void churn(Data data) throws Exception;

  /// Returns the benchmark rows for the data that the system holds now. Each system returns the
  /// same rows.
  List<Row> rows(Data data);

  @Override
  void close();
}
