package io.quorate.compat.hdfs;

import io.quorate.compat.Program;
import io.quorate.examples.hdfs.Hdfs;
import java.io.IOException;
import java.util.Map;

/// The HDFS of the example.
public record Main(Hdfs hdfs) implements Program {
  public static void main(String[] arguments) {
    Map<String, String> settings =
        Program.isSecured() ? Map.of("ha.zookeeper.acl", "sasl:hdfs:rwcda") : Map.of();
    Program.serve(
        arguments, (zooKeeper, directory) -> new Main(new Hdfs(zooKeeper, directory, settings)));
  }

  /// A name node reports that it is active before it records the time of that transition. The call
  /// fails until then, and `Program` repeats it.
  @Override
  public String leader() {
    long since = hdfs.activeSince();
    if (since == 0) {
      throw new IllegalStateException("the name node is still becoming active");
    }
    return hdfs.active().orElseThrow() + " since " + since;
  }

  @Override
  public void write(String record) throws IOException {
    hdfs.write("/" + record, record);
  }

  @Override
  public long count() throws IOException {
    long intact = 0;
    for (var path : hdfs.list("/")) {
      intact += path.equals("/" + hdfs.read(path)) ? 1 : 0;
    }
    return intact;
  }

  @Override
  public void stopLeader() {
    hdfs.stop(hdfs.active().orElseThrow());
  }
}
