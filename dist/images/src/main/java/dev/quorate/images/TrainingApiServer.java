package dev.quorate.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * As much of Kubernetes' API as the plugin's training run needs: TLS, one Ensemble with one Pod, and port forwarding to
 * a {@link TrainingMember}. The objects are the resources in {@code kubernetes}, named after their kind in the URL.
 */
final class TrainingApiServer implements AutoCloseable {
    private static final String WEBSOCKET_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int FINAL_BINARY_FRAME = 0x82;
    private static final int TWO_LENGTH_BYTES = 126;

    private final TrainingPorts member;
    private final ServerSocket listener;
    private final Path kubeconfig;

    TrainingApiServer(Path work, TrainingPorts member) throws Exception {
        this.member = member;
        var certificate = TrainingCertificate.generate("RSA", work);
        listener = certificate
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        String config = resource("kubeconfig.yaml")
                .replace("PORT", Integer.toString(listener.getLocalPort()))
                .replace("CERTIFICATE", base64(certificate.certificateFile()))
                .replace("PRIVATE_KEY", base64(certificate.keyFile()));
        kubeconfig = Files.writeString(work.resolve("kubeconfig"), config);
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    Path kubeconfig() {
        return kubeconfig;
    }

    private static String base64(Path file) throws IOException {
        return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
    }

    private void serve(Socket client) throws IOException, GeneralSecurityException {
        try (client) {
            var in = new DataInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            String target = readLine(in).split(" ", -1)[1];
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
                String[] header = line.split(": *", 2);
                headers.put(header[0], header[1]);
            }
            in.skipNBytes(Long.parseLong(headers.getOrDefault("Content-Length", "0")));
            String key = headers.get("Sec-WebSocket-Key");
            if (key == null) {
                String kind = target.replaceAll("\\?.*|.*/v1(alpha1)?/(namespaces/\\w+/)?|/.*", "");
                out.write(("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
                                + resource(kind + ".json").length() + "\r\n\r\n" + resource(kind + ".json"))
                        .getBytes(UTF_8));
            } else {
                byte[] digest = MessageDigest.getInstance("SHA-1").digest((key + WEBSOCKET_GUID).getBytes(UTF_8));
                out.write(("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                + "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(digest) + "\r\n\r\n")
                        .getBytes(UTF_8));
                forward(in, out, target.endsWith("=2181") ? member.client() : member.admin());
            }
        }
    }

    /** Each message begins with its channel: 0 for data, 1 for errors. The first of each channel names the port. */
    private static void forward(DataInputStream in, OutputStream out, int port) throws IOException {
        try (var pod = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
            out.write(new byte[] {(byte) FINAL_BINARY_FRAME, 3, 0, 0, 0, (byte) FINAL_BINARY_FRAME, 3, 1, 0, 0});
            inBackground(() -> {
                // A frame of this size has its length in one byte.
                byte[] frame = new byte[TWO_LENGTH_BYTES];
                frame[0] = (byte) FINAL_BINARY_FRAME;
                int count;
                while ((count = pod.getInputStream().read(frame, 3, frame.length - 3)) > 0) {
                    frame[1] = (byte) (1 + count);
                    out.write(frame, 0, 3 + count);
                }
            });
            while (in.read() == FINAL_BINARY_FRAME) {
                int length = in.readUnsignedByte() & 0x7f;
                byte[] message = new byte[length == TWO_LENGTH_BYTES ? in.readUnsignedShort() : length];
                byte[] mask = in.readNBytes(4);
                in.readFully(message);
                for (int i = 0; i < message.length; i++) {
                    message[i] ^= mask[i % mask.length];
                }
                pod.getOutputStream().write(message, 1, message.length - 1);
            }
        }
    }

    private static String readLine(DataInputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static String resource(String name) throws IOException {
        try (var in = requireNonNull(TrainingApiServer.class.getResourceAsStream("kubernetes/" + name), name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private interface Task {
        void run() throws IOException, GeneralSecurityException;
    }

    private static void inBackground(Task task) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
            } catch (IOException | GeneralSecurityException closed) {
                // If the plugin still needed this connection, it fails, and so does the training run.
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
