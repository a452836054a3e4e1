import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;

/// Writes a Maven repository from the results of a build. It has the named artifacts, their parent,
/// and all artifacts of Quorate that they need. Other libraries are not in it.
///
/// The system properties `release.url`, `release.scm.url`, `release.scm.connection`,
/// `release.developer.name` and `release.developer.email` go into the parent's POM.
///
/// Usage: `java WriteRepository.java CHECKOUT REPOSITORY ARTIFACT…`
final class WriteRepository {
  private static final String NEEDED =
      "dependencies/dependency[groupId='io.quorate' and not(scope='test')]/artifactId";

  private final Path repository;
  private final String version;

  /// The directory of each module, by its artifact.
  private final Map<String, Path> modules = new HashMap<>();

  private final Set<String> written = new HashSet<>();

  private WriteRepository(Path checkout, Path repository) throws Exception {
    var parent = checkout.resolve("pom.xml");
    this.repository = repository;
    this.version = texts(parent, "version").getFirst();
    for (var module : texts(parent, "modules/module")) {
      var directory = checkout.resolve(module);
      modules.put(texts(directory.resolve("pom.xml"), "artifactId").getFirst(), directory);
    }
    var pom = Files.readString(parent).replace("  <modules>", description() + "  <modules>");
    write(pom.getBytes(StandardCharsets.UTF_8), texts(parent, "artifactId").getFirst(), ".pom");
  }

  /// The elements that Maven Central requires, as far as their properties are set.
  private static String description() {
    var developer =
        element(
            "developer", property("name", "developer.name") + property("email", "developer.email"));
    return property("url", "url")
        + element("scm", property("url", "scm.url") + property("connection", "scm.connection"))
        + element("developers", developer);
  }

  private static String property(String element, String name) {
    return element(
        element,
        System.getProperty("release." + name, "").replace("&", "&amp;").replace("<", "&lt;"));
  }

  private static String element(String name, String content) {
    return content.isEmpty() ? "" : "<%s>%s</%s>\n".formatted(name, content, name);
  }

  public static void main(String[] arguments) throws Exception {
    var writer = new WriteRepository(Path.of(arguments[0]), Path.of(arguments[1]));
    for (var artifact : List.of(arguments).subList(2, arguments.length)) {
      writer.add(artifact);
    }
  }

  private void add(String artifact) throws Exception {
    var module = modules.get(artifact);
    if (module == null) {
      throw new IOException("no module builds %s: see the modules in pom.xml".formatted(artifact));
    } else if (!written.add(artifact)) {
      return;
    }
    // A jar that contains its libraries has a POM without them.
    var reduced = module.resolve("target/reduced-pom.xml");
    var pom = Files.exists(reduced) ? reduced : module.resolve("pom.xml");
    copy(pom, artifact, ".pom");
    for (var ending : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
      var jar = module.resolve("target", artifact + "-" + version + ending);
      if (ending.equals(".jar") || Files.exists(jar)) {
        copy(jar, artifact, ending);
      }
    }
    for (var needed : texts(pom, NEEDED)) {
      add(needed);
    }
  }

  private void copy(Path file, String artifact, String ending) throws Exception {
    write(Files.readAllBytes(file), artifact, ending);
  }

  /// Maven warns about a file without a checksum, and Maven Central wants both kinds.
  private void write(byte[] content, String artifact, String ending) throws Exception {
    var folder = Files.createDirectories(repository.resolve("io/quorate", artifact, version));
    var name = artifact + "-" + version + ending;
    Files.write(folder.resolve(name), content);
    for (var algorithm : List.of("sha1", "md5")) {
      var checksum = MessageDigest.getInstance(algorithm).digest(content);
      Files.writeString(folder.resolve(name + "." + algorithm), HexFormat.of().formatHex(checksum));
    }
  }

  /// @param path an XPath below the element `project`
  private static List<String> texts(Path pom, String path) throws Exception {
    var document = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    var nodes =
        XPathFactory.newInstance()
            .newXPath()
            .evaluateExpression("/project/" + path, document, XPathNodes.class);
    var texts = new ArrayList<String>();
    nodes.forEach(node -> texts.add(node.getTextContent().strip()));
    return texts;
  }
}
