package dev.quorate.cli.migrate.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how ZooKeeper's list of connections is read. */
class SourceClientsTest {
    private static final String CONS = """
             /10.0.0.7:40001[1](queued=0,recved=2,sent=2,sid=0xc800000000000001,lop=PING,est=1,to=30000)
             /[fd00:0:0:0:0:0:0:7]:40002[1](queued=0,recved=2,sent=2,sid=0x2,lop=PING,est=1,to=30000)
             /10.0.0.9:40003[0](queued=0,recved=1,sent=0)

            """;

    private final SourceClients clients = new SourceClients();

    @Test
    void sessionsAreNamedWithTheirAddresses() {
        assertThat(clients.add("Connections: 3\n", CONS)).isTrue();
        assertThat(clients.describe(200L << 56 | 1)).isEqualTo("0xc800000000000001 from 10.0.0.7:40001");
        assertThat(clients.describe(2)).isEqualTo("0x2 from [fd00:0:0:0:0:0:0:7]:40002");
        assertThat(clients.describe(3)).isEqualTo("0x3");
    }

    @Test
    void listWithoutTheClientsOfTheTlsPortIsIncomplete() {
        assertThat(clients.add("Connections: 4\n", CONS)).isFalse();
    }
}
