package dev.quorate.images;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Converts the classes of a jar from Java 5's format to Java 6's, which adds stack maps to the same code. JDK 25 keeps older
 * classes and their subclasses out of an ahead-of-time cache.
 */
final class OldClasses {
    private static final ClassTransform WITH_STACK_MAPS = ClassTransform.transformingMethodBodies(
                    CodeTransform.ACCEPT_ALL)
            .andThen((builder, element) -> builder.with(
                    element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_6_VERSION, 0) : element));

    private OldClasses() {}

    /** Writes a converted copy with the same time. The original must have no dependencies. */
    static void convert(Path original, Path jar) throws IOException {
        Files.createDirectories(Objects.requireNonNull(jar.getParent()));
        Files.copy(original, jar);
        try (var loader =
                        new URLClassLoader(new URL[] {original.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
                var zip = FileSystems.newFileSystem(jar);
                var entries = Files.walk(zip.getPath("/"))) {
            var classFiles = ClassFile.of(
                    ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofClassLoading(loader)));
            for (Path file :
                    entries.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassModel model = classFiles.parse(file);
                if (model.majorVersion() < ClassFile.JAVA_6_VERSION) {
                    Files.write(file, classFiles.transformClass(model, WITH_STACK_MAPS));
                }
            }
        }
        Files.setLastModifiedTime(jar, Files.getLastModifiedTime(original));
    }
}
