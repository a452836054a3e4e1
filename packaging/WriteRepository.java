import java.io.IOException;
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
    copy(parent, texts(parent, "artifactId").getFirst(), ".pom");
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

  /// Maven warns about a file without a checksum.
  private void copy(Path file, String artifact, String ending) throws Exception {
    var folder = Files.createDirectories(repository.resolve("io/quorate", artifact, version));
    var name = artifact + "-" + version + ending;
    var content = Files.readAllBytes(file);
    Files.write(folder.resolve(name), content);
    var checksum = MessageDigest.getInstance("SHA-1").digest(content);
    Files.writeString(folder.resolve(name + ".sha1"), HexFormat.of().formatHex(checksum));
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
