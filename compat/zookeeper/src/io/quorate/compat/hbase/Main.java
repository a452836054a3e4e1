package io.quorate.compat.hbase;

import io.quorate.compat.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.LocalHBaseCluster;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.security.UserGroupInformation;

/// Two masters and a region server. Each record gets a table, because only a master creates one.
public final class Main implements Program {
  private static final byte[] COLUMN = Bytes.toBytes("c");
  private static final List<String> ROLES = List.of("master", "regionserver");

  private final LocalHBaseCluster cluster;
  private final Connection connection;

  public static void main(String[] arguments) {
    Program.serve(arguments, Main::new);
  }

  private Main(String zooKeeper, Path directory) throws IOException {
    var settings = HBaseConfiguration.create();
    settings.set("hbase.zookeeper.quorum", zooKeeper);
    settings.set("zookeeper.session.timeout", "10000");
    settings.set("hbase.tmp.dir", directory.toString());
    settings.set("hbase.rootdir", directory.resolve("root").toUri().toString());
    settings.set("hbase.unsafe.stream.capability.enforce", "false");
    settings.set("hbase.wal.provider", "filesystem");
    settings.set("hbase.unsafe.regionserver.hostname", "localhost");
    settings.set("hbase.master.hostname", "localhost");
    for (var role : ROLES) {
      settings.set("hbase." + role + ".ipc.address", "127.0.0.1");
      settings.set("hbase." + role + ".port", "0");
      settings.set("hbase." + role + ".info.port", "-1");
    }
    if (Program.isSecured()) {
      useKerberos(settings);
    }
    cluster = new LocalHBaseCluster(settings, 2, 1);
    cluster.startup();
    connection = ConnectionFactory.createConnection(settings);
  }

  /// HBase protects its znodes only if its own calls use Kerberos too. They take the keytab of the
  /// JAAS file.
  private static void useKerberos(Configuration settings) {
    var login =
        javax.security.auth.login.Configuration.getConfiguration()
            .getAppConfigurationEntry("Client")[0]
            .getOptions();
    settings.set("hadoop.security.authentication", "kerberos");
    settings.set("hbase.security.authentication", "kerberos");
    for (var role : ROLES) {
      settings.set("hbase." + role + ".kerberos.principal", (String) login.get("principal"));
      settings.set("hbase." + role + ".keytab.file", (String) login.get("keyTab"));
    }
    UserGroupInformation.setConfiguration(settings);
  }

  @Override
  public String leader() throws IOException {
    try (var admin = connection.getAdmin()) {
      return admin.getMaster().toString();
    }
  }

  @Override
  public void write(String record) throws IOException {
    var name = TableName.valueOf(record);
    try (var admin = connection.getAdmin();
        var table = connection.getTable(name)) {
      if (!admin.tableExists(name)) {
        var family = ColumnFamilyDescriptorBuilder.of(COLUMN);
        admin.createTable(TableDescriptorBuilder.newBuilder(name).setColumnFamily(family).build());
      }
      table.put(new Put(Bytes.toBytes(record)).addColumn(COLUMN, COLUMN, COLUMN));
    }
  }

  @Override
  public long count() throws IOException {
    long rows = 0;
    try (var admin = connection.getAdmin()) {
      for (var name : admin.listTableNames()) {
        try (var table = connection.getTable(name);
            var scanner = table.getScanner(new Scan())) {
          rows += scanner.next(10).length;
        }
      }
    }
    return rows;
  }

  @Override
  public void stopLeader() {
    cluster.getActiveMaster().abort("the test stops the active master");
  }
}
