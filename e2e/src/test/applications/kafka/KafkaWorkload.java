import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.log4j.BasicConfigurator;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;
import scala.Option;

/**
 * Runs two brokers, changes topics, produces and consumes, and fails over the controller. Arguments: the connect string,
 * the session timeout, and two ports.
 */
public class KafkaWorkload {
    private static final int RECORDS = 100;
    private static final int TIMEOUT_MS = 600_000;

    public static void main(String[] args) {
        BasicConfigurator.configure();
        Logger.getRootLogger().setLevel(Level.WARN);
        try {
            run(args);
            Runtime.getRuntime().halt(0);
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(String[] args) throws Exception {
        List<KafkaServer> brokers = List.of(broker(1, args), broker(2, args));
        List<Long> epochs = epochs(brokers);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + args[2] + ",127.0.0.1:" + args[3],
                "enable.metrics.push",
                false,
                "request.timeout.ms",
                TIMEOUT_MS / 2,
                "default.api.timeout.ms",
                TIMEOUT_MS,
                "delivery.timeout.ms",
                TIMEOUT_MS,
                "max.block.ms",
                TIMEOUT_MS);
        Admin admin = Admin.create(settings);
        until(() -> admin.describeCluster().nodes().get().size() == 2);
        System.out.println("Waiting for the file go");
        until(() -> Files.exists(Path.of("go")));

        createTopic(admin, "events", 2);
        var retention = new AlterConfigOp(new ConfigEntry("retention.ms", "9000000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "events"), List.of(retention)))
                .all()
                .get();
        createTopic(admin, "temporary", 2);
        admin.deleteTopics(List.of("temporary")).all().get();
        until(() -> admin.listTopics().names().get().equals(Set.of("events")));
        produceAndConsume(settings);
        if (!epochs(brokers).equals(epochs)) {
            throw new IllegalStateException("A broker has lost its session");
        }

        int controller = brokers.get(0).kafkaController().isActive() ? 0 : 1;
        brokers.get(controller).shutdown();
        until(() -> brokers.get(1 - controller).kafkaController().isActive());
        createTopic(admin, "late", 1);
    }

    private static KafkaServer broker(int id, String[] args) {
        var properties = new Properties();
        properties.put("broker.id", Integer.toString(id));
        properties.put("listeners", "PLAINTEXT://127.0.0.1:" + args[1 + id]);
        properties.put("log.dirs", "data" + id);
        properties.put("log.cleaner.enable", "false");
        properties.put("auto.create.topics.enable", "false");
        properties.put("zookeeper.connect", args[0]);
        properties.put("zookeeper.session.timeout.ms", args[1]);
        properties.put("zookeeper.set.acl", "true");
        var server = new KafkaServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM, Option.empty(), false);
        server.startup();
        return server;
    }

    /** A broker's epoch is the zxid that created its ephemeral znode, so it changes with the session. */
    private static List<Long> epochs(List<KafkaServer> brokers) {
        return brokers.stream()
                .map(broker -> broker.kafkaController().brokerEpoch())
                .toList();
    }

    private static void createTopic(Admin admin, String name, int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) replicas)))
                .all()
                .get();
        until(() -> admin.listTopics().names().get().contains(name));
    }

    private static void produceAndConsume(Map<String, Object> settings) throws Exception {
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("events", Integer.toString(i)));
            }
        }
        var fromStart = new HashMap<>(settings);
        fromStart.put("auto.offset.reset", "earliest");
        Set<String> seen = new HashSet<>();
        try (var consumer = new KafkaConsumer<>(fromStart, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("events", 0)));
            until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(each -> seen.add(each.value()));
                return seen.size() == RECORDS;
            });
        }
    }

    /** The test limits the time. */
    private static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(200); // polling interval
        }
    }
}
