import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.solr.client.solrj.SolrClient;
import org.apache.solr.client.solrj.SolrQuery;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.common.SolrInputDocument;
import org.apache.solr.common.cloud.SolrZkClient;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/**
 * Runs two nodes in cloud mode, changes collections, indexes and queries, and fails over the overseer. Arguments: the
 * connect string, the session timeout, and two ports.
 */
public class SolrWorkload {
    private static final int DOCUMENTS = 100;

    private static final String SOLR_XML = """
            <solr><solrcloud>
              <str name="host">127.0.0.1</str><int name="hostPort">%s</int><str name="hostContext">solr</str>
              <str name="zkHost">%s</str><int name="zkClientTimeout">%s</int>
              <str name="zkCredentialsProvider">${zkCredentialsProvider}</str>
              <str name="zkCredentialsInjector">${zkCredentialsInjector}</str>
            </solrcloud></solr>""";
    static final String CONFIG = """
            <config>
              <luceneMatchVersion>9.12</luceneMatchVersion><schemaFactory class="ClassicIndexSchemaFactory"/>
              <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
              <requestHandler name="/select" class="solr.SearchHandler"/>
            </config>""";
    static final String SCHEMA = """
            <schema name="s" version="1.7">
              <fieldType name="string" class="solr.StrField"/><fieldType name="long" class="solr.LongPointField"/>
              <field name="id" type="string"/><field name="_version_" type="long"/><field name="_root_" type="string"/>
              <uniqueKey>id</uniqueKey>
            </schema>""";

    public static void main(String[] args) {
        try {
            run(args);
            Runtime.getRuntime().halt(0);
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(String[] args) throws Exception {
        List<JettySolrRunner> nodes = List.of(node(1, args), node(2, args));
        List<Long> sessions = sessions(nodes);
        System.out.println("Waiting for the file go");
        while (!Files.exists(Path.of("go"))) {
            Thread.sleep(200); // polling interval
        }

        SolrZkClient zk = zk(nodes.get(0));
        zk.makePath("/configs/conf/solrconfig.xml", CONFIG.getBytes(StandardCharsets.UTF_8), true);
        zk.makePath("/configs/conf/schema.xml", SCHEMA.getBytes(StandardCharsets.UTF_8), true);
        SolrClient solr = nodes.get(1).newClient(600_000, 600_000);
        CollectionAdminRequest.createCollection("docs", "conf", 2, 1).process(solr);
        CollectionAdminRequest.createAlias("alias", "docs").process(solr);
        solr.add(
                "docs",
                IntStream.range(0, DOCUMENTS)
                        .mapToObj(i -> new SolrInputDocument("id", "d" + i))
                        .toList());
        solr.commit("docs");
        long found = solr.query("alias", new SolrQuery("*:*")).getResults().getNumFound();
        if (found != DOCUMENTS) {
            throw new IllegalStateException("The query found " + found + " documents");
        }
        if (!sessions(nodes).equals(sessions)) {
            throw new IllegalStateException("A node has lost its session");
        }

        nodes.get(0).stop(); // the overseer
        CollectionAdminRequest.createCollection("late", "conf", 1, 1)
                .setPerReplicaState(true)
                .process(solr);
        CollectionAdminRequest.deleteCollection("late").process(solr);
    }

    static JettySolrRunner node(int id, String[] args) throws Exception {
        String port = args[1 + id];
        Path home = Files.createDirectories(Path.of("node" + id).toAbsolutePath());
        Files.writeString(home.resolve("solr.xml"), SOLR_XML.formatted(port, args[0], args[1]));
        var properties = new Properties();
        properties.setProperty("zkHost", args[0]);
        var node = new JettySolrRunner(
                home.toString(),
                properties,
                JettyConfig.builder().setPort(Integer.parseInt(port)).build());
        node.start();
        return node;
    }

    private static List<Long> sessions(List<JettySolrRunner> nodes) {
        return nodes.stream()
                .map(node -> zk(node).getZooKeeper().getSessionId())
                .toList();
    }

    static SolrZkClient zk(JettySolrRunner node) {
        return node.getCoreContainer().getZkController().getZkClient();
    }
}
