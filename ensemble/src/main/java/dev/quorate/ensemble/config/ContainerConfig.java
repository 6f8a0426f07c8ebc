package dev.quorate.ensemble.config;

import dev.quorate.ensemble.config.VariableTable.Image;
import dev.quorate.ensemble.container.DataFolders;
import dev.quorate.ensemble.container.Mounts;
import dev.quorate.ensemble.container.Volumes;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the configuration of a container that was started without arguments. It writes nothing. The first source that
 * exists applies:
 *
 * <ol>
 *   <li>{@code /etc/quorate/zoo.cfg}, exactly as if it were the argument
 *   <li>a zoo.cfg where one of ZooKeeper's images expects it
 *   <li>the variables of those images, and their defaults
 * </ol>
 */
public final class ContainerConfig {
    private static final String ID = "QUORATE_ID";
    private static final String CLUSTER_ID = "QUORATE_CLUSTER_ID";

    private final Path root;
    private final Path ownFile;
    private final Map<String, String> environment;
    /** Null if the container has, or must have, {@link #ownFile}. */
    private final @Nullable Translation translation;

    /** @param root the directory that stands for {@code /} */
    ContainerConfig(Path root, Map<String, String> environment) {
        this.root = root;
        this.environment = environment;
        ownFile = root.resolve("etc/quorate/zoo.cfg");
        translation = isPresent(ownFile) || environment.containsKey(CLUSTER_ID) ? null : translateUnlessFileIsMissing();
    }

    public static ContainerConfig ofThisProcess() {
        return new ContainerConfig(Path.of("/"), System.getenv());
    }

    /** A container that has only Quorate's own variables or folder was set up for a file, whose mount has failed. */
    private @Nullable Translation translateUnlessFileIsMissing() {
        var translated = new Translation(environment);
        boolean expectsFile = isPresent(ownFile.resolveSibling(""))
                || Stream.of(ID, "QUORATE_CLAIM_UID", "QUORATE_FOUNDED").anyMatch(environment::containsKey);
        return expectsFile && translated.variables().isEmpty() ? null : translated;
    }

    /** A broken link and a path that cannot be examined count too. */
    private static boolean isPresent(Path path) {
        return !Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether the configuration comes only from variables and defaults. */
    public boolean hasNoFile() {
        return translation != null && mountedFile(translation).isEmpty();
    }

    /** Returns the {@code -Xmx} flag that the variables ask for, with the precedence of bin/quorate-server. */
    public Optional<String> heapFlag() {
        if (translation == null) {
            return Optional.empty();
        }
        var sizes = Stream.of(environment.getOrDefault("ZK_SERVER_HEAP", ""), translation.value(VariableTable.HEAP_MIB))
                .map(mebibytes -> "-Xmx" + mebibytes + "m");
        var flags = ScriptFlags.VARIABLES.stream()
                .map(name ->
                        TextFiles.unquote(environment.getOrDefault(name, "").strip()))
                .flatMap(text -> Stream.of(text.split("\\s+")));
        return Stream.concat(sizes, flags)
                .filter(flag -> flag.matches("-Xmx[1-9]\\d*[kKmMgGtT]?"))
                .reduce((earlier, later) -> later);
    }

    /** The parameters are those of {@link Config#load(Path, Map, String, Properties)}. */
    public Config load(@Nullable String bind, Properties flags) throws ConfigException, IOException {
        if (translation != null) {
            return load(translation, Mounts.ofThisProcess(), bind, flags);
        }
        if (!isPresent(ownFile)) {
            throw new ConfigException("The file " + ownFile + " does not exist: mount it. To start from variables"
                    + " instead, "
                    + (environment.containsKey(CLUSTER_ID) ? "unset " + CLUSTER_ID : "set one such as ZOO_MY_ID")
                    + " and see docs/reference/image.md");
        }
        return Config.load(ownFile, environment, bind, flags);
    }

    Config load(Mounts mounts) throws ConfigException, IOException {
        return translation == null ? load(null, new Properties()) : load(translation, mounts, null, new Properties());
    }

    private Config load(Translation variables, Mounts mounts, @Nullable String bind, Properties flags)
            throws ConfigException, IOException {
        var scripts = new ScriptFlags(environment);
        var mounted = mountedFile(variables);
        ConfigFile file;
        if (mounted.isPresent()) {
            if (Files.isDirectory(mounted.get())) {
                throw new ConfigException(mounted.get() + " is a directory, which Docker creates if the file does not"
                        + " exist: correct the host path of the mount");
            }
            file = new ConfigFile(mounted.get(), scripts.below(flags));
            variables.yieldTo(file, mounted.get());
        } else {
            file = variables.toFile(scripts.below(flags));
            addDefaults(file, variables);
        }
        configFolders(variables).forEach(folder -> scripts.check(file, folder, flags));

        var volumes = new Volumes(mounts, file::warning);
        var chosen = folders(file, variables, volumes);
        var id = variables.memberId() == null ? storedId(chosen.data()) : variables.memberId();
        var servers = file.servers();
        file.throwProblems(); // a malformed list is not a missing one
        if (mounted.isEmpty() && servers.isEmpty() && id != null && Integer.parseInt(id) > 1) {
            file.problem("This is member " + id + ", but no members are listed: set ZOO_SERVERS, or mount the"
                    + " configuration file. A standalone server has the id 1");
        }
        if (servers.size() > 1 && id == null) {
            file.problem("This member has no id: set ZOO_MY_ID to its number in the list of members");
        }
        file.throwProblems();
        int number = id != null
                ? Integer.parseInt(id)
                : servers.isEmpty() ? 1 : servers.getFirst().number();
        var used = volumes.check(chosen, file.has(Settings.DATA_LOG_DIR), number, servers);
        file.set(Settings.DATA_DIR.key(), used.data().toString());
        file.set(Settings.DATA_LOG_DIR.key(), used.log().toString());

        var resolved = new HashMap<>(environment);
        resolved.putAll(variables.variables());
        resolved.put(ID, Integer.toString(number));
        return new ConfigReader(file, resolved, bind, variables.secrets()).read();
    }

    private Stream<Path> configFolders(Translation variables) {
        var given = variables.value(VariableTable.CONF_DIR);
        return Stream.of(root.resolve(given.isEmpty() ? "conf" : given), root.resolve("opt/bitnami/zookeeper/conf"));
    }

    private Optional<Path> mountedFile(Translation variables) {
        return configFolders(variables)
                .map(folder -> folder.resolve("zoo.cfg"))
                .filter(ContainerConfig::isPresent)
                .findFirst();
    }

    /** A plaintext port is added to a TLS port only where the image that the variables were written for has one. */
    private static void addDefaults(ConfigFile file, Translation variables) {
        if (!file.has(Settings.TICK_TIME_MS) && !variables.uses(Image.CONFLUENT)) {
            file.set(Settings.TICK_TIME_MS.key(), "2000");
        }
        List<ServerLine> servers = file.servers();
        boolean tlsOnly = file.parse(Settings.SECURE_CLIENT_PORT) >= 0
                && !variables.isOn(VariableTable.CLIENT_TLS)
                && (variables.uses(Image.CONFLUENT) || !servers.isEmpty());
        if (!file.has(Settings.CLIENT_PORT) && !tlsOnly && servers.stream().allMatch(line -> line.clientPort() == 0)) {
            file.set(Settings.CLIENT_PORT.key(), "2181");
        }
    }

    private DataFolders folders(ConfigFile file, Translation variables, Volumes volumes) {
        var official = new DataFolders(root.resolve("data"), root.resolve("datalog"));
        var bitnami = new DataFolders(root.resolve("bitnami/zookeeper/data"), root.resolve("bitnami/zookeeper/data"));
        var confluent = new DataFolders(root.resolve("var/lib/zookeeper/data"), root.resolve("var/lib/zookeeper/log"));
        DataFolders folders;
        if (file.has(Settings.DATA_DIR)) {
            var data = file.parse(Settings.DATA_DIR);
            var log = data.equals(confluent.data()) ? confluent.log() : official.log();
            folders = new DataFolders(data, file.isFromVariables() ? log : data);
        } else {
            var likely =
                    variables.uses(Image.CONFLUENT) ? confluent : variables.uses(Image.BITNAMI) ? bitnami : official;
            folders = volumes.choose(
                    Stream.of(likely, official, bitnami, confluent).distinct().toList());
        }
        return file.has(Settings.DATA_LOG_DIR)
                ? new DataFolders(folders.data(), file.parse(Settings.DATA_LOG_DIR))
                : folders;
    }

    /** Returns the id in the {@code myid} that ZooKeeper's image or the user has written, or null. */
    private static @Nullable String storedId(Path dataDir) {
        try {
            var id = TextFiles.read(dataDir.resolve("myid")).strip();
            return id.matches("\\d{1,9}") ? id : null;
        } catch (IOException missingOrUnreadable) {
            return null;
        }
    }
}
