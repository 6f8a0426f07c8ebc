import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.solr.client.solrj.SolrClient;
import org.apache.solr.client.solrj.SolrQuery;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.common.SolrException;
import org.apache.solr.common.SolrInputDocument;
import org.apache.solr.common.cloud.SolrZkClient;
import org.apache.solr.embedded.JettySolrRunner;

/**
 * Runs one node in cloud mode, which indexes and queries while its ZooKeeper is migrated. Arguments: the connect string,
 * the session timeout, and a port.
 */
public class SolrMigrationWorkload {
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
        JettySolrRunner node = SolrWorkload.node(1, args);
        SolrZkClient zk = SolrWorkload.zk(node);
        long session = zk.getZooKeeper().getSessionId();
        zk.makePath("/configs/conf/solrconfig.xml", SolrWorkload.CONFIG.getBytes(StandardCharsets.UTF_8), true);
        zk.makePath("/configs/conf/schema.xml", SolrWorkload.SCHEMA.getBytes(StandardCharsets.UTF_8), true);
        SolrClient solr = node.newClient(600_000, 600_000);
        CollectionAdminRequest.createCollection("docs", "conf", 2, 1).process(solr);
        CollectionAdminRequest.createAlias("alias", "docs").process(solr);
        System.out.println("Serving until the file moved exists");

        int indexed = 0;
        int refused = 0;
        int queries = 0;
        for (; !Files.exists(Path.of("moved")); queries++) {
            try {
                solr.add("docs", new SolrInputDocument("id", "d" + indexed));
                indexed++;
            } catch (SolrException e) {
                // Solr refuses updates while it is disconnected from ZooKeeper. No query may fail.
                require(e.code() == SolrException.ErrorCode.SERVICE_UNAVAILABLE.code, e.toString());
                refused++;
            }
            count(solr);
            Thread.sleep(500); // the rate of the load
        }

        CollectionAdminRequest.createCollection("late", "conf", 1, 1).process(solr);
        solr.add("docs", new SolrInputDocument("id", "d" + indexed++));
        solr.commit("docs");
        require(count(solr) == indexed, "Documents are missing");
        require(
                CollectionAdminRequest.listCollections(solr).containsAll(List.of("docs", "late")),
                "A collection is missing");
        require(zk.getZooKeeper().getSessionId() == session, "The node has lost its session");
        System.out.printf(
                "Solr answered all %d queries, indexed %d documents, and refused %d updates%n",
                queries, indexed, refused);
    }

    private static long count(SolrClient solr) throws Exception {
        return solr.query("alias", new SolrQuery("*:*")).getResults().getNumFound();
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }
}
