package io.quorate.compat.kafka;

import io.quorate.compat.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import scala.Option;

/// Three brokers. Each record gets a topic, because only the controller creates one. They can start
/// again from their directory.
public final class Main implements Program {
  private final List<KafkaServer> brokers = new ArrayList<>();

  public static void main(String[] arguments) {
    Program.serve(arguments, Main::new);
  }

  private Main(String zooKeeper, Path directory) {
    for (int id = 0; id < 3; id++) {
      var settings = new Properties();
      settings.put("broker.id", String.valueOf(id));
      settings.put("zookeeper.connect", zooKeeper + "/kafka");
      settings.put("zookeeper.session.timeout.ms", "10000");
      settings.put("zookeeper.set.acl", String.valueOf(Program.isSecured()));
      settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
      settings.put("log.dirs", directory.resolve("broker" + id).toString());
      settings.put("log.cleaner.enable", "false");
      settings.put("controlled.shutdown.enable", "false");
      var broker = new KafkaServer(new KafkaConfig(settings), Time.SYSTEM, Option.empty(), false);
      broker.startup();
      brokers.add(broker);
    }
  }

  private Map<String, Object> client() {
    var addresses =
        brokers.stream()
            .map(each -> "127.0.0.1:" + each.boundPort(new ListenerName("PLAINTEXT")))
            .collect(Collectors.joining(","));
    return Map.of("bootstrap.servers", addresses);
  }

  private KafkaServer controller() {
    return brokers.stream()
        .filter(each -> each.kafkaController().isActive())
        .findAny()
        .orElseThrow();
  }

  @Override
  public String leader() {
    var broker = controller();
    return "broker " + broker.config().brokerId() + " in epoch " + broker.kafkaController().epoch();
  }

  @Override
  public void write(String record) throws Exception {
    try (var admin = Admin.create(client());
        var producer =
            new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
      if (!admin.listTopics().names().get().contains(record)) {
        var topic = new NewTopic(record, Optional.of(1), Optional.of((short) brokers.size()));
        admin.createTopics(List.of(topic)).all().get();
      }
      producer.send(new ProducerRecord<>(record, record)).get();
    }
  }

  @Override
  public long count() {
    try (var consumer =
        new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
      var all =
          consumer.listTopics().keySet().stream().map(name -> new TopicPartition(name, 0)).toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      var ends = consumer.endOffsets(all);
      var records = new HashSet<String>();
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer.poll(Duration.ofMillis(200)).forEach(each -> records.add(each.value()));
      }
      return records.size();
    }
  }

  @Override
  public void stopLeader() {
    var broker = controller();
    brokers.remove(broker);
    broker.shutdown();
  }
}
