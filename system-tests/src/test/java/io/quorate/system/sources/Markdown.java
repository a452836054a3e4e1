package io.quorate.system.sources;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Finds the Markdown pages of a checkout or a package, and checks their links.
public final class Markdown {
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^):#]*)(?:#([^)]*))?\\)");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");

  private Markdown() {}

  /// The pages below a directory, without those in hidden folders and in the results of builds.
  public static List<Path> pages(Path root) throws IOException {
    return Sources.matching(root, ".*\\.md");
  }

  /// The relative links whose file or heading is missing, each as `page: target`.
  public static List<String> deadLinks(Path root) throws IOException {
    var dead = new ArrayList<String>();
    for (var page : pages(root)) {
      for (var link : RELATIVE_LINK.matcher(prose(page)).results().toList()) {
        var target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        var anchor = link.group(2);
        boolean namesHeading = anchor != null && target.toString().endsWith(".md");
        if (Files.notExists(target) || (namesHeading && !anchors(target).contains(anchor))) {
          dead.add(
              root.relativize(page) + ": " + link.group(1) + (anchor == null ? "" : "#" + anchor));
        }
      }
    }
    return dead;
  }

  /// The anchors that GitHub gives the headings of a page.
  private static List<String> anchors(Path page) throws IOException {
    return prose(page)
        .lines()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'))
        .toList();
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }
}
