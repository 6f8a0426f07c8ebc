import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates the topics that the arguments name, and prints all topics once the broker knows one. */
class Topics {
    public static void main(String[] args) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", "kafka:9092", "default.api.timeout.ms", 300_000))) {
            List<NewTopic> topics = Stream.of(args)
                    .map(name -> new NewTopic(name, 2, (short) 1))
                    .toList();
            admin.createTopics(topics).all().get();
            while (admin.listTopics().names().get().isEmpty()) {
                Thread.sleep(200);
            }
            System.out.println("topics=" + admin.listTopics().names().get());
        }
    }
}
