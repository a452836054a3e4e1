package io.quorate.server.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// A configuration file: YAML, and so JSON too, whose keys are the names of flags (etcd-F2).
///
/// This class does not know the flags. It checks that each key occurs once.
final class ConfigFile {
  private static final int MOST_BYTES = 1 << 20;

  /// The maximum depth of nested sections, which is as deep as etcd nests them. Without a limit, a
  /// YAML alias could nest them endlessly.
  private static final int MAX_DEPTH = 3;

  private static final char NO_BREAK_SPACE = '\u00a0';
  private static final Pattern VARIABLE = Pattern.compile("(export )?[A-Z][A-Z0-9_]*=.*");

  /// One setting from the configuration file.
  ///
  /// @param key a flag's name; within a section `SECTION.KEY`
  /// @param text the value as written; elements of a list are joined by commas
  /// @param number the value in plain digits if it is a whole number, otherwise the text
  /// @param form the notation of the value
  /// @param line the line number, from 1
  record Setting(String key, String text, String number, Form form, int line) {}

  /// The notation of a value.
  enum Form {
    /// The key has no value, as in `key:`.
    NOTHING,
    TEXT,
    /// A whole number without quotes, in any of YAML's forms: Helm writes 1.048576e+06.
    NUMBER,
    LIST,
  }

  private final String name;
  private final List<Setting> settings = new ArrayList<>();
  private final Map<String, Integer> lines = new HashMap<>();

  private ConfigFile(String name) {
    this.name = name;
  }

  /// Reads the settings from the named configuration file.
  ///
  /// @throws UsageException if the file is unreadable or not valid; the message names the line
  static List<Setting> read(String name) {
    var file = new ConfigFile(name);
    file.parse(content(name));
    return file.settings;
  }

  private static String content(String name) {
    try (var text = new YamlUnicodeReader(new ByteArrayInputStream(bytes(FilePath.parse(name))))) {
      return text.readAllAsString();
    } catch (IOException e) {
      throw unreadable(name, "its encoding is not valid: save the file as UTF-8");
    } catch (UsageException e) {
      throw unreadable(name, String.valueOf(e.getMessage()));
    }
  }

  private static byte[] bytes(Path path) {
    try {
      if (Files.size(path) > MOST_BYTES) {
        throw new UsageException("it has more than %s bytes".formatted(MOST_BYTES));
      }
      return Files.readAllBytes(path);
    } catch (NoSuchFileException e) {
      throw new UsageException("the file does not exist");
    } catch (IOException e) {
      throw new UsageException(Files.isDirectory(path) ? "it is a directory" : e.toString());
    }
  }

  private static UsageException unreadable(String name, String why) {
    return new UsageException("--config-file: cannot read %s: %s".formatted(name, why));
  }

  private void parse(String content) {
    requireNoVariables(content);
    try {
      var compose =
          new Compose(
              LoadSettings.builder()
                  .setSchema(new CoreSchema())
                  .setAllowNonScalarKeys(true)
                  .build());
      compose
          .composeString(content)
          .ifPresent(root -> {
            if (isNothing(root)) {
              return;
            }
            if (!(root instanceof MappingNode mapping)) {
              throw wrong(root, "must begin with a key, as in \"name: n1\"");
            }
            read("", mapping);
          });
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
      throw new UsageException(
          "%s, line %s: %s%s"
              .formatted(
                  name,
                  line,
                  e.getProblem(),
                  content.indexOf(NO_BREAK_SPACE) < 0
                      ? ""
                      : "; the file has no-break spaces, as from a web page: replace them"));
    } catch (YamlEngineException e) {
      throw unreadable(name, String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " "));
    }
  }

  /// Refuses a file of environment variables. Files such as `/etc/etcd/etcd.conf` hold variables
  /// for systemd, not YAML.
  private void requireNoVariables(String content) {
    var lines = content.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      var line = lines.get(i).strip();
      if (VARIABLE.matcher(line).matches()) {
        throw new UsageException(
            "%s, line %s: these are variables, not YAML: let systemd read them (EnvironmentFile=%s)"
                .formatted(name, i + 1, name));
      }
      if (!line.isEmpty() && !line.startsWith("#")) {
        return;
      }
    }
  }

  private void read(String section, MappingNode mapping) {
    for (var pair : mapping.getValue()) {
      if (!(pair.getKeyNode() instanceof ScalarNode keyNode)) {
        throw wrong(pair.getKeyNode(), "a key must be the name of a flag");
      }
      var key = section + keyNode.getValue();
      int line = lineOf(keyNode);
      var before = lines.put(key, line);
      if (before != null) {
        throw wrong(keyNode, "\"%s\" is set in line %s already".formatted(key, before));
      }
      switch (pair.getValueNode()) {
        case MappingNode inner when section.chars().filter(c -> c == '.').count() < MAX_DEPTH ->
            read(key + ".", inner);
        case SequenceNode list -> {
          var all = joined(list);
          settings.add(new Setting(key, all, all, Form.LIST, line));
        }
        case ScalarNode scalar -> settings.add(setting(key, scalar, line));
        default -> throw wrong(keyNode, "\"%s\" needs a plain value".formatted(key));
      }
    }
  }

  private String joined(SequenceNode list) {
    var parts = new ArrayList<String>();
    for (var part : list.getValue()) {
      if (!(part instanceof ScalarNode scalar)) {
        throw wrong(part, "a list holds plain values");
      }
      parts.add(scalar.getValue());
    }
    return String.join(",", parts);
  }

  private static Setting setting(String key, ScalarNode scalar, int line) {
    var text = scalar.getValue();
    if (isNothing(scalar)) {
      return new Setting(key, text, text, Form.NOTHING, line);
    }
    var number = wholeNumber(scalar);
    return new Setting(
        key, text, number.orElse(text), number.isPresent() ? Form.NUMBER : Form.TEXT, line);
  }

  private static Optional<String> wholeNumber(ScalarNode scalar) {
    boolean isNumber = scalar.getTag().equals(Tag.INT) || scalar.getTag().equals(Tag.FLOAT);
    return isNumber ? WholeNumber.parse(scalar.getValue()) : Optional.empty();
  }

  private static boolean isNothing(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private UsageException wrong(Node node, String sentence) {
    return new UsageException("%s, line %s: %s".formatted(name, lineOf(node), sentence));
  }

  private static int lineOf(Node node) {
    return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
