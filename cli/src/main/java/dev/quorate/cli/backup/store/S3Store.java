package dev.quorate.cli.backup.store;

import dev.quorate.admin.ReplyText;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Keeps backups under a prefix of a bucket. S3 cannot rename, so a backup is read back under its final name, and is
 * deleted if it fails verification. An unfinished upload is never visible.
 */
final class S3Store implements BackupStore {
    /** With S3's limit of 10,000 parts, a backup can have 156 GiB. */
    private static final int PART_BYTES = 16 << 20;

    /** The metadata key of the random token by which an upload recognizes its object. */
    private static final String TOKEN_KEY = "quorate-upload";

    private static final int BAD_REQUEST = 400;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int NOT_IMPLEMENTED = 501;

    /** Only a storage that lists forever reaches this, at up to 1,000 objects a page. */
    private static final int MAX_PAGES = 1000;

    private final S3Credentials credentials = new S3Credentials();
    private final S3Client s3;
    private final String bucket;
    private final String prefix;

    /** @param prefix empty, or ends in a slash */
    S3Store(S3Options options, String bucket, String prefix) {
        this.bucket = bucket;
        this.prefix = prefix;
        s3 = options.new ClientFactory().create(credentials);
    }

    @Override
    public String locate(String name) {
        return "s3://" + bucket + "/" + prefix + name;
    }

    /** Lists instead of asking for the object, because the response to HEAD does not say what is missing. */
    @Override
    public boolean exists(String name) {
        String key = prefix + name;
        return call(
                        "list",
                        "",
                        () -> s3.listObjectsV2(
                                list -> list.bucket(bucket).prefix(key).maxKeys(1)))
                .contents()
                .stream()
                .anyMatch(object -> object.key().equals(key));
    }

    @Override
    public Upload create(String name) {
        return new ObjectUpload(name);
    }

    /** Uploads one part at a time from memory, so it needs no temporary file. */
    private final class ObjectUpload implements Upload {
        private final String name;
        private final String key;
        private final String token = UUID.randomUUID().toString();
        private final byte[] part = new byte[PART_BYTES];
        private final List<CompletedPart> parts = new ArrayList<>();
        private int length;
        private @Nullable String uploadId;
        private boolean stored;
        private boolean committed;

        ObjectUpload(String name) {
            this.name = name;
            key = prefix + name;
        }

        @Override
        public OutputStream output() {
            return new OutputStream() {
                @Override
                public void write(int value) {
                    append(new byte[] {(byte) value}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int count) {
                    append(bytes, offset, count);
                }
            };
        }

        private void append(byte[] bytes, int offset, int count) {
            for (int done = 0; done < count; ) {
                if (length == part.length) {
                    uploadPart();
                }
                int copied = Math.min(count - done, part.length - length);
                System.arraycopy(bytes, offset + done, part, length, copied);
                length += copied;
                done += copied;
            }
        }

        private RequestBody body() {
            return RequestBody.fromContentProvider(
                    () -> new ByteArrayInputStream(part, 0, length), length, "application/octet-stream");
        }

        /** A bucket with Object Lock refuses an object or a part without a checksum. All storage knows this one. */
        private String contentMd5() {
            return Md5Utils.md5AsBase64(Arrays.copyOf(part, length));
        }

        private void uploadPart() {
            if (uploadId == null) {
                uploadId = call(
                                "write",
                                name,
                                () -> s3.createMultipartUpload(
                                        start -> start.bucket(bucket).key(key).metadata(Map.of(TOKEN_KEY, token))))
                        .uploadId();
            }
            int number = parts.size() + 1;
            String tag = call(
                            "write",
                            name,
                            () -> s3.uploadPart(
                                    put -> put.bucket(bucket)
                                            .key(key)
                                            .uploadId(uploadId)
                                            .partNumber(number)
                                            .contentMD5(contentMd5()),
                                    body()))
                    .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            length = 0;
        }

        @Override
        public InputStream readBack() throws IOException {
            if (uploadId != null) {
                uploadPart();
            }
            // Some storage ignores the write's condition, so the name is also checked first.
            if (exists(name) || !call("write", name, this::publishIfAbsent)) {
                throw new FileAlreadyExistsException(locate(name));
            }
            stored = true;
            return open(name);
        }

        /** Returns false if another writer has taken the name. */
        private boolean publishIfAbsent() {
            try {
                publish("*");
            } catch (S3Exception e) {
                if (e.statusCode() == PRECONDITION_FAILED) {
                    // If the SDK has repeated the request after a lost response, the object is this upload's own.
                    var existing = s3.headObject(head -> head.bucket(bucket).key(key));
                    return token.equals(existing.metadata().get(TOKEN_KEY));
                }
                if (e.statusCode() != NOT_IMPLEMENTED && e.statusCode() != BAD_REQUEST) {
                    throw e;
                }
                // The storage may not know the condition. Any other cause fails the second request too.
                publish(null);
            }
            return true;
        }

        private void publish(@Nullable String ifNoneMatch) {
            if (uploadId == null) {
                s3.putObject(
                        put -> put.bucket(bucket)
                                .key(key)
                                .metadata(Map.of(TOKEN_KEY, token))
                                .contentMD5(contentMd5())
                                .ifNoneMatch(ifNoneMatch),
                        body());
            } else {
                s3.completeMultipartUpload(complete -> complete.bucket(bucket)
                        .key(key)
                        .ifNoneMatch(ifNoneMatch)
                        .uploadId(uploadId)
                        .multipartUpload(upload -> upload.parts(parts)));
            }
        }

        @Override
        public void commit() {
            committed = true;
        }

        @Override
        public void close() {
            if (stored && !committed) {
                delete(name);
            } else if (!stored && uploadId != null) {
                abort(key, uploadId);
            }
        }
    }

    private void abort(String key, String uploadId) {
        call(
                "abort an upload to",
                "",
                () -> s3.abortMultipartUpload(
                        abort -> abort.bucket(bucket).key(key).uploadId(uploadId)));
    }

    @Override
    public InputStream open(String name) {
        var body =
                call("read", name, () -> s3.getObject(get -> get.bucket(bucket).key(prefix + name)));
        return new SizedInput(body, Objects.requireNonNullElse(body.response().contentLength(), 0L));
    }

    @Override
    public byte[] read(String name, long offset, int maxBytes) {
        return call("read", name, () -> {
            String range = "bytes=" + offset + "-" + (offset + maxBytes - 1);
            try (var body =
                    s3.getObject(get -> get.bucket(bucket).key(prefix + name).range(range))) {
                if (body.response().contentRange() == null) {
                    body.skipNBytes(offset); // the storage has ignored the range
                }
                return body.readNBytes(maxBytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (S3Exception e) {
                if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                    return new byte[0];
                }
                throw e;
            }
        });
    }

    @Override
    public List<Item> list() {
        return call("list", "", () -> {
            var items = new ArrayList<Item>();
            int pages = 0;
            for (var page : s3.listObjectsV2Paginator(
                    list -> list.bucket(bucket).prefix(prefix).delimiter("/"))) {
                if (++pages > MAX_PAGES) {
                    throw new CliException(
                            ExitCode.FAILED,
                            "The listing of " + locate("") + " has more than " + MAX_PAGES
                                    + " pages: give the backups a prefix of their own");
                }
                page.contents().stream()
                        .filter(object -> object.key().endsWith(SUFFIX))
                        .forEach(object -> items.add(new Item(object.key().substring(prefix.length()), object.size())));
            }
            return items;
        });
    }

    @Override
    public void delete(String name) {
        call(
                "delete",
                name,
                () -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
    }

    @Override
    public void deleteUnfinished(Instant before) {
        var uploads = call("list the uploads in", "", () -> {
            try {
                return s3.listMultipartUploads(
                                list -> list.bucket(bucket).prefix(prefix).delimiter("/"))
                        .uploads();
            } catch (S3Exception e) {
                // Some servers answer so for a bucket that has never had an upload.
                if ("NoSuchUpload".equals(e.awsErrorDetails().errorCode())) {
                    return List.<MultipartUpload>of();
                }
                throw e;
            }
        });
        for (var upload : uploads) {
            if (upload.key().endsWith(SUFFIX) && upload.initiated().isBefore(before)) {
                abort(upload.key(), upload.uploadId());
            }
        }
    }

    private <T> T call(String verb, String name, Supplier<T> request) {
        String failed = "Cannot " + verb + " " + locate(name) + ": ";
        try {
            var unused = credentials.resolveCredentials(); // first, so that its failure is not taken for the storage's
            return request.get();
        } catch (S3Credentials.UnavailableException e) {
            throw new CliException(e.exitCode(), failed + e.getMessage(), e);
        } catch (S3Exception refused) {
            var details = refused.awsErrorDetails();
            if ("InvalidObjectState".equals(details.errorCode())) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        locate(name) + " is archived: to read it, first restore it in the storage, as with"
                                + " 'aws s3api restore-object'",
                        refused);
            }
            ExitCode code = switch (refused.statusCode()) {
                case 401, 403 -> ExitCode.DENIED;
                case 404 -> ExitCode.NOT_FOUND;
                default -> ExitCode.FAILED;
            };
            String reason = Stream.of("HTTP " + refused.statusCode(), details.errorCode(), details.errorMessage())
                    .filter(Objects::nonNull)
                    .distinct()
                    .collect(Collectors.joining(", "));
            throw new CliException(code, failed + "the storage responded " + ReplyText.shorten(reason), refused);
        } catch (SdkException | UncheckedIOException e) {
            boolean hasProxy = System.getenv("HTTPS_PROXY") != null || System.getenv("https_proxy") != null;
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    failed + "the storage is unreachable (" + describe(e) + ")"
                            + (hasProxy ? ". To bypass HTTPS_PROXY, list the storage in NO_PROXY" : ""),
                    e);
        }
    }

    private static String describe(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return "unknown host " + cause.getMessage() + "; see --s3-endpoint and --s3-path-style";
            } else if (cause instanceof SSLHandshakeException) {
                return CliException.describe(cause) + "; see --s3-cacert";
            }
        }
        return ReplyText.shorten(CliException.describe(failure));
    }

    @Override
    public void close() {
        s3.close();
        credentials.close();
    }
}
