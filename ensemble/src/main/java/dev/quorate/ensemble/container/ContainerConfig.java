package dev.quorate.ensemble.container;

import dev.quorate.admin.Utf8;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigFile;
import dev.quorate.ensemble.config.ConfigReader;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.config.ScriptFlags;
import dev.quorate.ensemble.config.TextFiles;
import dev.quorate.ensemble.container.OwnImage.Trait;
import dev.quorate.ensemble.container.VariableTable.Dialect;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the configuration of a container that was started without arguments. The first source that exists applies:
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

    /**
     * What a member will open, before its volumes are checked.
     *
     * @param number the N of this member
     */
    public record Plan(Volumes.Choice choice, Mounts mounts, int number, List<ServerLine> servers) {
        public DataFolders folders() {
            return choice.chosen();
        }
    }

    private final Path root;
    private final OwnImage image;
    private final Path ownFile;
    private final Map<String, String> environment;
    /** Null if the container has, or must have, {@link #ownFile}. */
    private final @Nullable Translation translation;

    /** @param root the directory that stands for {@code /} */
    ContainerConfig(Path root, Map<String, String> environment, OwnImage image) {
        this.root = root;
        this.image = image;
        this.environment = new HashMap<>(environment);
        this.environment.entrySet().removeAll(image.presets().entrySet());
        ownFile = root.resolve("etc/quorate/zoo.cfg");
        translation = isPresent(ownFile) || environment.containsKey(CLUSTER_ID) ? null : translateUnlessFileIsMissing();
    }

    public static ContainerConfig ofThisProcess() {
        return new ContainerConfig(Path.of("/"), System.getenv(), OwnImage.ofThisProcess());
    }

    /** A container that has only Quorate's own variables or folder was set up for a file, whose mount has failed. */
    private @Nullable Translation translateUnlessFileIsMissing() {
        var translated = new Translation(environment, image);
        boolean expectsFile = isPresent(ownFile.resolveSibling(""))
                || Stream.of(ID, "QUORATE_CLAIM_UID", "QUORATE_FOUNDED").anyMatch(environment::containsKey);
        return expectsFile && translated.variables().isEmpty() ? null : translated;
    }

    /** A broken link and a path that cannot be examined count too. */
    private static boolean isPresent(Path path) {
        return !Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns whether the configuration comes only from variables and defaults. */
    boolean hasNoFile() {
        return translation != null
                && mountedFile(translation).filter(file -> !isFragment(file)).isEmpty();
    }

    /** Must be called before the member opens its data. It is the only method that writes. */
    public void guardData(Config config) throws IOException {
        var dataDir = config.get(Settings.DATA_DIR);
        int listed = config.servers().size();
        if (hasNoFile()) {
            MissingFileGuard.startWithoutFile(dataDir, listed);
        } else {
            MissingFileGuard.startWithFile(dataDir);
        }
    }

    /** Returns the JVM flags for the remote JMX that the variables ask for. */
    public List<String> jmxFlags() {
        return image.has(Trait.REPLACES_SCRIPTS) ? RemoteJmx.flags(environment) : List.of();
    }

    /** Returns the {@code -Xmx} flag that the variables ask for, with the precedence of bin/quorate-server. */
    public Optional<String> heapFlag() {
        return heap().map(Map.Entry::getValue);
    }

    /** Returns the variable that the {@link #heapFlag} comes from. */
    public Optional<String> heapVariable() {
        return heap().map(Map.Entry::getKey);
    }

    private Optional<Map.Entry<String, String>> heap() {
        if (translation == null) {
            return Optional.empty();
        }
        var sizes = Stream.of(
                Map.entry("ZK_SERVER_HEAP", "-Xmx" + environment.getOrDefault("ZK_SERVER_HEAP", "") + "m"),
                Map.entry(VariableTable.HEAP_MIB, "-Xmx" + translation.value(VariableTable.HEAP_MIB) + "m"));
        var flags = ScriptFlags.VARIABLES.stream().flatMap(name -> {
            var text = TextFiles.unquote(environment.getOrDefault(name, "").strip());
            return Stream.of(text.split("\\s+")).map(flag -> Map.entry(name, flag));
        });
        return Stream.concat(sizes, flags)
                .filter(flag -> flag.getValue().matches("-Xmx[1-9]\\d*[kKmMgGtT]?"))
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

    /** Returns nothing if the container has {@link #ownFile}. */
    public Optional<Plan> plan() throws ConfigException, IOException {
        return translation == null
                ? Optional.empty()
                : Optional.of(plan(translation, file(translation, System.getProperties()), Mounts.ofThisProcess()));
    }

    /** Returns the conversion of ZooKeeper's data, if a variable asks for it. */
    public Optional<ZooKeeperImport> requestedImport() throws ConfigException, IOException {
        if (translation == null || translation.value(ZooKeeperImport.VARIABLE).isEmpty()) {
            return Optional.empty();
        }
        var plan = plan().orElseThrow(); // refuses a value that is neither yes nor no
        return translation.isOn(ZooKeeperImport.VARIABLE)
                ? Optional.of(new ZooKeeperImport(plan.mounts(), plan.folders(), plan.number(), plan.servers()))
                : Optional.empty();
    }

    /** Returns the user of the image that this container was written for. */
    public FolderOwner usualOwner(DataFolders folders) {
        return folders.data().equals(ReplacedImage.BITNAMI.folders(root).data())
                        || (translation != null && translation.uses(Dialect.BITNAMI))
                ? FolderOwner.BITNAMI
                : FolderOwner.OFFICIAL;
    }

    private Config load(Translation variables, Mounts mounts, @Nullable String bind, Properties flags)
            throws ConfigException, IOException {
        var file = file(variables, flags);
        var plan = plan(variables, file, mounts);
        var used = new Volumes(mounts, image, file::safetyWarning)
                .check(plan.choice(), file.has(Settings.DATA_LOG_DIR), plan.number(), plan.servers());
        file.set(Settings.DATA_DIR.key(), used.data().toString());
        file.set(Settings.DATA_LOG_DIR.key(), used.log().toString());

        var resolved = new HashMap<>(environment);
        resolved.putAll(variables.variables());
        resolved.put(ID, Integer.toString(plan.number()));
        if (image.has(Trait.TOLERATES_IGNORED_SECURITY)) {
            IgnoredSecurity.removeDemands(file, variables, resolved);
        }
        return new ConfigReader(file, resolved, bind, variables.secrets(), image.imitations()).read();
    }

    private ConfigFile file(Translation variables, Properties flags) throws ConfigException {
        var scripts = new ScriptFlags(environment);
        var mounted = mountedFile(variables).orElse(null);
        if (mounted != null && Files.isDirectory(mounted)) {
            throw new ConfigException(mounted + " is a directory, which Docker creates if the file does not"
                    + " exist: correct the host path of the mount");
        }
        ConfigFile file;
        if (mounted == null || isFragment(mounted)) {
            if (mounted != null) {
                ConfigReview.lines(mounted)
                        .forEach((key, value) -> variables.override(mounted + ": " + key, key, value));
            }
            file = variables.toFile(scripts.below(flags));
            addDefaults(file, variables);
        } else {
            file = new ConfigFile(mounted, scripts.below(flags));
            var listed = variables.serverLines();
            boolean wouldServeAlone = listed.size() > 1 && file.servers().isEmpty();
            variables.yieldTo(file, mounted, wouldServeAlone ? listed : Map.of());
        }
        if (image.has(Trait.TOLERATES_IGNORED_SECURITY)) {
            IgnoredSecurity.tolerate(file, variables);
        }
        for (var path : filesWithScripts(variables)) {
            scripts.check(file, path.resolveSibling(""), flags);
            UnusedLogFiles.report(file, path.resolveSibling(""), root);
        }
        return file;
    }

    private Plan plan(Translation variables, ConfigFile file, Mounts mounts) throws ConfigException {
        var volumes = new Volumes(mounts, image, file::safetyWarning);
        var choice = folders(file, variables, volumes);
        var id = variables.memberId() == null ? storedId(choice.chosen(), file) : variables.memberId();
        var servers = file.servers();
        file.throwProblems(); // a malformed list is not a missing one
        if (file.isFromVariables() && servers.isEmpty() && id != null && Integer.parseInt(id) > 1) {
            file.problem("This is member " + id + ", but no members are listed: set ZOO_SERVERS, or mount the"
                    + " configuration file. A standalone server has the id 1");
        }
        if (servers.size() <= 1) {
            reportEnsembleSigns(file, variables, mounts);
        } else if (id == null
                && image.has(Trait.REPLACES_SCRIPTS)
                && servers.stream().anyMatch(line -> line.number() == 1)) {
            id = "1"; // as in the official image and Bitnami's
            file.warning("No variable and no myid file has this member's id, so it is 1");
        } else if (id == null) {
            file.problem("This member has no id: set ZOO_MY_ID to its number in the list of members");
        }
        file.throwProblems();
        int number = id != null
                ? Integer.parseInt(id)
                : servers.isEmpty() ? 1 : servers.getFirst().number();
        return new Plan(choice, mounts, number, servers);
    }

    private void reportEnsembleSigns(ConfigFile file, Translation variables, Mounts mounts) {
        var signs = new ArrayList<>(EnsembleSigns.inVariables(variables.notUnderstood()));
        signs.addAll(EnsembleSigns.inMounts(mounts.mountPoints()));
        if (!signs.isEmpty()) {
            file.problem("This container seems to be meant for an ensemble, but the image does not read "
                    + String.join(", ", signs) + ". Set ZOO_MY_ID and ZOO_SERVERS, or mount /conf/zoo.cfg. For a"
                    + " standalone server, remove what is not read");
        }
    }

    /** Returns the files of the images whose scripts also read the environment files beside them. */
    private List<Path> filesWithScripts(Translation variables) {
        var official = Stream.of(VariableTable.SCRIPT_CONF_DIR, VariableTable.CONF_DIR)
                .map(variables::value)
                .filter(folder -> !folder.isEmpty())
                .map(folder -> root.resolve(folder, "zoo.cfg"))
                .findFirst()
                .orElse(ReplacedImage.OFFICIAL.configFile(root));
        return List.of(official, ReplacedImage.BITNAMI.configFile(root));
    }

    /** A command may name the file that its image would have generated from the variables. Any other must exist. */
    private Optional<Path> mountedFile(Translation variables) {
        var usual = new ArrayList<>(filesWithScripts(variables));
        image.fileSources()
                .forEach(other -> other.homes(root).map(other::configFile).forEach(usual::add));
        var name = variables.value(VariableTable.SCRIPT_CONF_FILE);
        var named = usual.getFirst().resolveSibling(name);
        if (!name.isEmpty() && (isPresent(named) || !usual.contains(named))) {
            return Optional.of(named);
        }
        return usual.stream().filter(ContainerConfig::isPresent).findFirst();
    }

    /** ZooKeeper cannot start without {@code dataDir}, so a script has appended such a file to the one it expected. */
    private boolean isFragment(Path file) {
        try {
            return image.has(Trait.REPLACES_SCRIPTS)
                    && !ConfigReview.lines(file).containsKey(Settings.DATA_DIR.key());
        } catch (ConfigException reportedWhenItIsRead) {
            return false;
        }
    }

    /** A plaintext port is added to a TLS port only where the image that the variables were written for has one. */
    private void addDefaults(ConfigFile file, Translation variables) {
        if (!file.has(Settings.TICK_TIME_MS) && !variables.uses(Dialect.CONFLUENT)) {
            file.set(Settings.TICK_TIME_MS.key(), "2000");
        }
        List<ServerLine> servers = file.servers();
        boolean tlsOnly = file.parse(Settings.SECURE_CLIENT_PORT) >= 0
                && !variables.isOn(VariableTable.CLIENT_TLS)
                && (variables.uses(Dialect.CONFLUENT) || !servers.isEmpty());
        boolean linesHavePorts = servers.stream().anyMatch(line -> line.clientPort() != 0 || line.tlsPort() != 0);
        if (!file.has(Settings.CLIENT_PORT) && !tlsOnly && !linesHavePorts) {
            var port = variables.option(VariableTable.OLD_PORT).orElse("2181");
            file.set(Settings.CLIENT_PORT.key(), port);
        }
    }

    private Volumes.Choice folders(ConfigFile file, Translation variables, Volumes volumes) {
        var known = candidates(variables, volumes);
        var eligible = file.has(Settings.DATA_DIR) ? List.of(configuredFolders(file)) : known;
        var choice =
                volumes.choose(eligible, file.has(Settings.DATA_LOG_DIR) ? file.parse(Settings.DATA_LOG_DIR) : null);
        volumes.checkVolumesOnVersion2(choice.chosen(), eligible);
        volumes.warnOfUnusedVolumes(
                choice.chosen(),
                image.has(Trait.DECLARES_VOLUMES) ? known : ReplacedImage.foldersOf(image.notSearched(), root));
        return choice;
    }

    /** An image adds its own log folder to a data folder from a variable, but not to one from a file. */
    private DataFolders configuredFolders(ConfigFile file) {
        var data = file.parse(Settings.DATA_DIR);
        var confluent = ReplacedImage.CONFLUENT.folders(root);
        var usual = data.equals(confluent.data()) ? confluent : ReplacedImage.OFFICIAL.folders(root);
        return new DataFolders(data, file.isFromVariables() ? usual.log() : data);
    }

    /** Returns the folders that may hold the data, the most likely first. */
    private List<DataFolders> candidates(Translation variables, Volumes volumes) {
        var all = new LinkedHashSet<DataFolders>();
        if (variables.uses(Dialect.CONFLUENT)) {
            all.add(ReplacedImage.CONFLUENT.folders(root));
        } else if (variables.uses(Dialect.BITNAMI)) {
            all.add(ReplacedImage.BITNAMI.folders(root));
        }
        all.addAll(ReplacedImage.foldersOf(image.dataSources(), root));
        var named = variables.option(VariableTable.CONFLUENT_DATA_DIR).map(root::resolve);
        var log = variables.option(VariableTable.CONFLUENT_LOG_DIR);
        named.filter(volumes::isKept)
                .filter(data -> all.stream().map(DataFolders::data).noneMatch(data::equals))
                .map(data -> new DataFolders(data, log.map(root::resolve).orElse(data)))
                .ifPresent(all::add);
        return List.copyOf(all);
    }

    /** A script writes {@code myid} where its own image keeps the data, which may not be the chosen folder. */
    private @Nullable String storedId(DataFolders chosen, ConfigFile file) {
        return Stream.concat(Stream.of(chosen), ReplacedImage.foldersOf(image.idSources(), root).stream())
                .flatMap(layout -> Stream.ofNullable(storedId(layout.data().resolve("myid"), file)))
                .findFirst()
                .orElse(null);
    }

    /** Returns the id in the {@code myid} that ZooKeeper's image or the user has written, or null. */
    private static @Nullable String storedId(Path myid, ConfigFile file) {
        try {
            // Some charts append the id at every start.
            var id = Utf8.requireIntact(TextFiles.read(myid).strip().replaceFirst("(?s)\\s.*", ""));
            return id.matches("\\d{1,9}") ? id : null;
        } catch (Utf8.UndecodableException undecodable) {
            file.problem(myid + " " + Utf8.ADVICE);
            return null;
        } catch (IOException missingOrUnreadable) {
            return null;
        }
    }
}
