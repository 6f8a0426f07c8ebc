package dev.quorate.cli.migrate.files;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.txn.CheckVersionTxn;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/** Checks that each field fits into its transaction, because ZooKeeper's decoders allocate whatever a length says. */
final class TransactionLengths {
    private TransactionLengths() {}

    static void check(byte[] payload) throws IOException {
        var archive = new BoundedArchive(new ByteArrayInputStream(payload));
        var header = new TxnHeader();
        header.deserialize(archive, "header");
        if (read(header.getType(), archive) instanceof MultiTxn multi && multi.getTxns() != null) {
            for (Txn operation : multi.getTxns()) {
                if (operation.getData() == null) {
                    throw new IOException("an operation of a multi has no content");
                }
                read(operation.getType(), new BoundedArchive(new ByteArrayInputStream(operation.getData())));
            }
        }
    }

    private static @Nullable Record read(int type, InputArchive archive) throws IOException {
        Record record = switch (type) {
            // Every create starts with a path, data and an ACL, and has only numbers after them.
            case OpCode.create, OpCode.create2, OpCode.createTTL, OpCode.createContainer -> new CreateContainerTxn();
            case OpCode.delete, OpCode.deleteContainer -> new DeleteTxn();
            case OpCode.setData, OpCode.reconfig -> new SetDataTxn();
            case OpCode.setACL -> new SetACLTxn();
            case OpCode.check -> new CheckVersionTxn();
            case OpCode.closeSession -> new CloseSessionTxn();
            case OpCode.multi -> new MultiTxn();
            default -> null;
        };
        try {
            if (record != null) {
                record.deserialize(archive, "txn");
            }
            return record;
        } catch (BoundedArchive.ShortFieldException e) {
            throw e;
        } catch (EOFException missingNumber) {
            return null; // older releases write fewer fields, which ZooKeeper's decoder judges
        }
    }
}
