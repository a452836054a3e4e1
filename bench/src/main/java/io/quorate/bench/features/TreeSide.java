package io.quorate.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bench.features.Row.Kind;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Ensemble;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/// A Quorate tree or a ZooKeeper ensemble, which is called at its leader with ZooKeeper's own
/// client.
final class TreeSide implements Side {
  private static final String FACE = "ZooKeeper";
  private static final int SESSION_MILLIS = 30_000;
  private static final int PER_MULTI = 100;
  private static final int PIPELINED = 200;
  private static final int ANY_VERSION = -1;

  private final Product system;
  private final Ensemble nodes;
  private final String address;
  private final ZooKeeper client;
  private String parent = "";
  private int fills;

  TreeSide(Product system, Ensemble nodes) throws IOException, InterruptedException {
    this.system = system;
    this.nodes = nodes;
    this.address = nodes.addresses().get(nodes.awaitLeader());
    this.client = new ZooKeeper(address, SESSION_MILLIS, _ -> {});
  }

  @Override
  public Product system() {
    return system;
  }

  private String path(int number) {
    return parent + "/n" + (10_000_000 + number);
  }

  private static byte[] value(Data data) {
    return data.randomValue().getBytes(UTF_8);
  }

  @Override
  public void fill(Data data) throws Exception {
    if (!parent.isEmpty()) {
      Dataset.expect("deleted trees", 1, ZKUtil.deleteRecursive(client, parent, PER_MULTI) ? 1 : 0);
    }
    parent = "/services" + fills++;
    client.create(parent, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    pass(data, path -> Op.create(path, value(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
  }

  @Override
  public void churn(Data data) throws Exception {
    for (int i = 0; i < 2; i++) {
      pass(data, path -> Op.setData(path, value(data), ANY_VERSION));
    }
  }

  private void pass(Data data, Function<String, Op> write) throws Exception {
    for (int first = 0; first < data.keys(); first += PER_MULTI) {
      client.multi(
          IntStream.range(first, Math.min(data.keys(), first + PER_MULTI))
              .mapToObj(place -> write.apply(path(data.scattered(place))))
              .toList());
    }
  }

  @Override
  public List<Row> rows(Data data) {
    var value = value(data);
    Row.Call children =
        () -> Dataset.expect("children", data.keys(), client.getChildren(parent, false).size());
    return List.of(
        new Row(FACE, "the first list of children", Kind.FIRST_SCAN, children),
        new Row(FACE, "list the children", Kind.SCAN, children),
        new Row(
            FACE,
            "count the descendants",
            Kind.SCAN,
            () -> Dataset.expect("znodes", data.keys(), client.getAllChildrenNumber(parent))),
        constant("get", () -> get(client, data)),
        constant("set", () -> client.setData(path(data.randomKey()), value, ANY_VERSION)),
        constant(
            "create and delete",
            () ->
                client.delete(
                    client.create(
                        "/e", value, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL),
                    ANY_VERSION)),
        constant(
            "ten sets in a multi",
            () ->
                client.multi(
                    Stream.generate(() -> Op.setData(path(data.randomKey()), value, ANY_VERSION))
                        .limit(10)
                        .toList())),
        constant("watch and set", () -> watchAndSet(path(data.randomKey()), value)),
        constant("200 sets, then 200 gets", () -> pipeline(data, value, i -> i < PIPELINED)),
        constant("200 sets and gets in turns", () -> pipeline(data, value, i -> i % 2 == 0)),
        constant(
            "connect and get",
            () -> {
              var other = new ZooKeeper(address, SESSION_MILLIS, _ -> {});
              get(other, data);
              // The client is closed on another thread, because its `close` sleeps for 100 ms.
              Thread.startVirtualThread(() -> close(other));
            }));
  }

  private static Row constant(String title, Row.Call call) {
    return new Row(FACE, title, Kind.CONSTANT, call);
  }

  private void get(ZooKeeper through, Data data) throws Exception {
    var value = through.getData(path(data.randomKey()), false, null);
    Dataset.expect("bytes of the value", data.valueBytes(), value.length);
  }

  private void watchAndSet(String path, byte[] value) throws Exception {
    var event = new CountDownLatch(1);
    client.exists(path, _ -> event.countDown());
    client.setData(path, value, ANY_VERSION);
    KeyCalls.await(event);
  }

  private void pipeline(Data data, byte[] value, IntPredicate isWrite) throws Exception {
    var missing = new CountDownLatch(2 * PIPELINED);
    var failures = new LongAdder();
    IntConsumer onAnswer =
        code -> {
          failures.add(code == 0 ? 0 : 1);
          missing.countDown();
        };
    for (int i = 0; i < 2 * PIPELINED; i++) {
      var path = path(data.randomKey());
      if (isWrite.test(i)) {
        client.setData(path, value, ANY_VERSION, (code, _, _, _) -> onAnswer.accept(code), path);
      } else {
        client.getData(path, false, (code, _, _, _, _) -> onAnswer.accept(code), path);
      }
    }
    KeyCalls.await(missing);
    Dataset.expect("failed requests", 0, failures.sum());
  }

  private static void close(ZooKeeper session) {
    try {
      session.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    close(client);
    nodes.close();
  }
}
