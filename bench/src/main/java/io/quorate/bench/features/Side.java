package io.quorate.bench.features;

import io.quorate.bench.systems.Contender.Product;
import java.util.List;

/// Three running nodes of one system.
interface Side extends AutoCloseable {
  Product system();

  /// Replaces all keys by these.
  void fill(Data data) throws Exception;

  /// Rewrites each key twice.
  void churn(Data data) throws Exception;

  /// The same rows in each system, for the data that it holds now.
  List<Row> rows(Data data);

  @Override
  void close();
}
