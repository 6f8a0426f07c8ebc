package dev.quorate.ensemble.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that names and ACLs with colliding hashes, which clients can choose, do not slow down writes. */
class CollisionTest {
    /** Returns 2^bits strings built from two blocks that have the same hash. */
    private static Stream<String> texts(String one, String other, int bits) {
        return IntStream.range(0, 1 << bits).mapToObj(number -> {
            var text = new StringBuilder();
            for (int bit = 0; bit < bits; bit++) {
                text.append((number >>> bit & 1) == 0 ? one : other);
            }
            return text.toString();
        });
    }

    /** With a hash table this would take minutes. */
    @Test
    @Timeout(40)
    void aclsWithEqualHashCodesAreDistinguished() {
        var acls = new AclTable();
        List<List<Acl>> lists = texts("Aa", "BB", 15)
                .map(id -> List.of(new Acl(Acl.ALL, new AuthIdentity("digest", id))))
                .toList();
        assertThat(lists.stream().map(List::hashCode).distinct()).hasSize(1);
        assertThat(lists.stream().map(acls::intern).distinct()).hasSize(1 << 15);
        assertThat(lists).allMatch(list -> acls.acl(acls.intern(list)).equals(list));
    }

    @Test
    void namesThatCollideInTheDigestHashDoNotCollideInTheIndex() {
        List<byte[]> names = texts("0DCvgZo52f", "Ck8TpB6zig", 10)
                .map(name -> name.getBytes(UTF_8))
                .toList();
        assertThat(names.stream()
                        .map(name -> NameIndex.key(7, name, 0, name.length))
                        .distinct())
                .hasSize(1 << 10);
    }

    @Test
    void indexKeyDependsOnEveryByteAndTheLength() {
        var keys = IntStream.range(0, 20)
                .mapToObj(length -> new byte[length])
                .flatMap(name -> Stream.concat(
                        Stream.of(NameIndex.key(1, name, 0, name.length)),
                        IntStream.range(0, name.length).mapToObj(at -> {
                            byte[] other = name.clone();
                            other[at] = 1;
                            return NameIndex.key(1, other, 0, other.length);
                        })))
                .toList();
        assertThat(keys).doesNotHaveDuplicates();
    }
}
