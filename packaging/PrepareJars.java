import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/// Copies the jars into a package, and changes some libraries so that a process starts faster and
/// the package is smaller. Quorate's own jars stay as they are.
///
/// - The native libraries of RocksDB and Netty for this JVM's architecture are copied to files,
///   which the launcher names. A process that is started without it unpacks them from the jars. The
///   jars lose the libraries of other architectures and systems.
/// - With the variable `PACKAGE_FOR_GLIBC`, RocksDB's jar keeps no library, which saves 13 MB. Such
///   a package needs glibc and the launcher.
/// - picocli's classes get the version of Java 8. The JVM puts no class older than Java 6 into an
///   AOT cache.
/// - Signed jars lose their signatures, because the JVM would parse a digest of each class at every
///   start. Only a JCE provider needs one, and Quorate installs none.
///
/// Usage: `java PrepareJars.java FROM TO`, with two directories.
final class PrepareJars {
  private static final String NOTE = "META-INF/CHANGED-BY-QUORATE";
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "librocksdbjni-linux64.so",
          "x86_64/librocksdbjni.so",
          "librocksdbjni-linux-aarch64.so",
          "aarch64/librocksdbjni.so",
          "META-INF/native/libnetty_transport_native_epoll_x86_64.so",
          "x86_64/libnetty_transport_native_epoll_x86_64.so",
          "META-INF/native/libnetty_transport_native_epoll_aarch_64.so",
          "aarch64/libnetty_transport_native_epoll_aarch_64.so",
          "META-INF/native/libnetty_tcnative_linux_x86_64.so",
          "x86_64/libnetty_tcnative_linux_x86_64.so",
          "META-INF/native/libnetty_tcnative_linux_aarch_64.so",
          "aarch64/libnetty_tcnative_linux_aarch_64.so");

  private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

  private static final boolean IS_FOR_GLIBC = System.getenv("PACKAGE_FOR_GLIBC") != null;

  /// The time of all entries, so that two builds give equal jars.
  private static final LocalDateTime TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]*\\.(SF|RSA|DSA|EC)");

  private interface Change {
    /// Returns the new content, or nothing if the entry is left out.
    byte[] apply(String name, byte[] content) throws IOException;
  }

  private PrepareJars() {}

  public static void main(String[] arguments) throws IOException {
    var from = Path.of(arguments[0]);
    var lib = Path.of(arguments[1]);
      for (var jar : classPath(from)) {
        var name = jar.getFileName().toString();
        var copy = lib.resolve(name);
        if (name.startsWith("picocli")) {
          try (var loader = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
            var classes = ClassHierarchyResolver.ofResourceParsing(loader).cached();
            change(jar, copy, "Class files have the version of Java 8.", upgrade(classes));
          }
        } else if (name.matches("(rocksdbjni|netty-transport-native|netty-tcnative-boringssl).*")) {
          change(
              jar,
              copy,
              "Native libraries that the package does not need were removed.",
              copyLibraries(lib));
        } else if (isSigned(jar)) {
          change(jar, copy, "The signature was removed.", PrepareJars::withoutSignature);
        } else {
          Files.copy(jar, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
  }

  /// The main jar and the jars that its manifest names. The folder also has the libraries of
  /// earlier builds.
  private static List<Path> classPath(Path folder) throws IOException {
    try (var found = Files.newDirectoryStream(folder, "quorate-cli-*.jar")) {
      var main = found.iterator().next();
      try (var jar = new JarFile(main.toFile())) {
        var names = jar.getManifest().getMainAttributes().getValue("Class-Path").split(" ");
        return Stream.concat(Stream.of(main), Stream.of(names).map(folder::resolve)).toList();
      }
    }
  }

  private static Change copyLibraries(Path lib) {
    return (name, content) -> {
      var target = LIBRARIES.get(name);
      boolean isSpare = IS_FOR_GLIBC && name.startsWith("librocksdbjni");
      if (target != null && target.startsWith(IS_ARM ? "aarch64/" : "x86_64/")) {
        Files.createDirectories(lib.resolve(target).getParent());
        Files.write(lib.resolve(target), content);
        return isSpare ? null : content;
      }
      boolean isLibrary = name.matches(".*\\.(so|dll|jnilib)");
      boolean isForMusl = name.endsWith(IS_ARM ? "linux-aarch64-musl.so" : "linux64-musl.so");
      return isSpare || (isLibrary && !isForMusl) ? null : content;
    };
  }

  private static boolean isClass(String name) {
    return name.endsWith(".class") && !name.endsWith("module-info.class");
  }

  private static Change upgrade(ClassHierarchyResolver classes) {
    var file =
        ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(classes));
    var newVersion =
        ClassTransform.endHandler(builder -> builder.withVersion(ClassFile.JAVA_8_VERSION, 0));
    var transform =
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL).andThen(newVersion);
    return (name, content) ->
        isClass(name) ? file.transformClass(file.parse(content), transform) : content;
  }

  private static void change(Path jar, Path copy, String note, Change change) throws IOException {
    try (var from = new JarFile(jar.toFile());
        var to = new JarOutputStream(Files.newOutputStream(copy))) {
      for (var entry : (Iterable<JarEntry>) from.stream()::iterator) {
        byte[] content = change.apply(entry.getName(), from.getInputStream(entry).readAllBytes());
        if (content != null && !entry.getName().equals(NOTE)) {
          add(to, entry.getName(), content);
        }
      }
      add(to, NOTE, (note + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  private static boolean isSigned(Path jar) throws IOException {
    try (var file = new JarFile(jar.toFile())) {
      return file.stream().anyMatch(entry -> SIGNATURE.matcher(entry.getName()).matches());
    }
  }

  private static byte[] withoutSignature(String name, byte[] content) throws IOException {
    if (!name.equals(JarFile.MANIFEST_NAME)) {
      return SIGNATURE.matcher(name).matches() ? null : content;
    }
    var manifest = new Manifest(new ByteArrayInputStream(content));
    // A signed jar has a digest for each of its files here.
    manifest.getEntries().values().removeIf(each -> each.getValue("SHA-256-Digest") != null);
    var out = new ByteArrayOutputStream();
    manifest.write(out);
    return out.toByteArray();
  }

  private static void add(JarOutputStream to, String name, byte[] content) throws IOException {
    var entry = new JarEntry(name);
    entry.setTimeLocal(TIME);
    to.putNextEntry(entry);
    to.write(content);
  }
}
