package io.quorate.compat.solr;

import io.quorate.compat.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.solr.client.solrj.SolrQuery;
import org.apache.solr.client.solrj.impl.CloudHttp2SolrClient;
import org.apache.solr.client.solrj.impl.CloudSolrClient;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.common.SolrInputDocument;
import org.apache.solr.common.cloud.SaslZkACLProvider;
import org.apache.solr.common.cloud.ZkStateReader;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/// Two nodes, each with a replica of one shard.
public final class Main implements Program {
  private static final String COLLECTION = "records";
  private static final String NODE =
      """
      <solr><solrcloud>
        <str name="host">127.0.0.1</str>
        <int name="hostPort">${hostPort:0}</int>
        <str name="hostContext">solr</str>
        <str name="zkHost">%s/solr</str>
        <str name="zkACLProvider">${zkACLProvider:}</str>
        <int name="zkClientTimeout">10000</int>
      </solrcloud></solr>
      """;
  private static final String CORE =
      """
      <config>
        <luceneMatchVersion>9.12</luceneMatchVersion>
        <schemaFactory class="ClassicIndexSchemaFactory"/>
        <updateHandler><updateLog/></updateHandler>
        <requestHandler name="/select" class="solr.SearchHandler"/>
      </config>
      """;
  private static final String SCHEMA =
      """
      <schema name="records" version="1.7">
        <fieldType name="string" class="solr.StrField"/>
        <fieldType name="long" class="solr.LongPointField"/>
        <field name="id" type="string"/>
        <field name="_version_" type="long"/>
        <uniqueKey>id</uniqueKey>
      </schema>
      """;

  private final List<JettySolrRunner> nodes = new ArrayList<>();
  private final CloudSolrClient client;

  public static void main(String[] arguments) {
    Program.serve(arguments, Main::new);
  }

  private Main(String zooKeeper, Path directory) throws Exception {
    System.setProperty("solr.install.dir", directory.toString());
    System.setProperty("createZkChroot", "true");
    if (Program.isSecured()) {
      System.setProperty("zkACLProvider", SaslZkACLProvider.class.getName());
    }
    for (var name : List.of("first", "second")) {
      var home = Files.createDirectories(directory.resolve(name));
      Files.writeString(home.resolve("solr.xml"), NODE.formatted(zooKeeper));
      var node =
          new JettySolrRunner(home.toString(), new Properties(), JettyConfig.builder().build());
      node.start();
      nodes.add(node);
    }
    var files = Files.createDirectories(directory.resolve("configuration"));
    Files.writeString(files.resolve("solrconfig.xml"), CORE);
    Files.writeString(files.resolve("schema.xml"), SCHEMA);
    client =
        new CloudHttp2SolrClient.Builder(List.of(zooKeeper.split(",")), Optional.of("/solr"))
            .build();
    ZkStateReader.from(client).getZkClient().upConfig(files, COLLECTION);
    CollectionAdminRequest.createCollection(COLLECTION, COLLECTION, 1, 2).process(client);
  }

  @Override
  public String leader() throws InterruptedException {
    return ZkStateReader.from(client).getLeaderRetry(COLLECTION, "shard1").getNodeName();
  }

  @Override
  public void write(String record) throws Exception {
    client.add(COLLECTION, new SolrInputDocument("id", record));
    client.commit(COLLECTION);
  }

  @Override
  public long count() throws Exception {
    return client.query(COLLECTION, new SolrQuery("*:*")).getResults().getNumFound();
  }

  @Override
  public void stopLeader() throws Exception {
    var leader = leader();
    nodes.stream().filter(node -> leader.equals(node.getNodeName())).findAny().orElseThrow().stop();
  }
}
