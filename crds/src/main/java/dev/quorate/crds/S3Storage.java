package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** A location for backups: a folder in an S3-compatible bucket. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record S3Storage(
        @JsonPropertyDescription("The name of the bucket.") @Required @Pattern("^[A-Za-z0-9][-A-Za-z0-9._]*$")
        String bucket,

        @JsonPropertyDescription("The folder in the bucket. If omitted, the top of the bucket.") @Nullable
        String prefix,

        @JsonPropertyDescription("The URL of the S3 server. If omitted, Amazon S3.") @Pattern("^https?://.+") @Nullable
        String endpoint,

        @JsonPropertyDescription("The region of the bucket.") @Nullable
        String region,

        @JsonPropertyDescription(
                "Puts the bucket into the URL's path instead of its host name, as most other S3 " + "servers need.")
        @Nullable
        Boolean pathStyle,

        @JsonPropertyDescription("A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If omitted, the "
                + "Job uses the AWS SDK's default credential chain, such as its ServiceAccount's web identity.")
        @Nullable
        String credentialsSecretName,

        @JsonPropertyDescription("A Secret whose key ca.crt holds the CA of the S3 server.") @Nullable
        String caSecretName) {}
