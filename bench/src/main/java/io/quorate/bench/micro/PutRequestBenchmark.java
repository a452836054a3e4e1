package io.quorate.bench.micro;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.keys.KeyCommands;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Validation;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.infra.Blackhole;

/// Measures how a node receives a put from a client.
public class PutRequestBenchmark extends Micro {
  private static final int MAX_TXN_OPS = 128;

  private final Bytes request = Puts.request(1);

  /// Parses and validates the request.
  @Benchmark
  public void admit(Blackhole hole) throws MalformedException {
    var put = Request.Put.read(request);
    hole.consume(put);
    hole.consume(Validation.check(put, MAX_TXN_OPS));
  }

  /// Encodes the request as a command of a batch.
  @Benchmark
  public Bytes command() {
    return Command.of(KeyCommands.PUT, request).encode();
  }
}
