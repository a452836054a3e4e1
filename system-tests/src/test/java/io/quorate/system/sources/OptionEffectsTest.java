package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import io.quorate.client.GroupOptions;
import io.quorate.client.ProtocolSwitch;
import io.quorate.server.config.ServerConfig;
import io.quorate.system.Built;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/// Checks that each flag of the server and each option of a group has a test of its effect on a
/// node, or says that it has none.
class OptionEffectsTest {
  private static final Path TESTS = Built.ROOT.resolve("system-tests/src/test");
  private static final Path TABLE = TESTS.resolve("resources/option-effects.txt");

  private static final String COMPATIBILITY = "compatibility";
  private static final String FOR_COMPATIBILITY = "accepted only for compatibility";

  private static final Pattern FLAG = Pattern.compile("(?m)^  (--\\S+) .*\\R +(.*)$");

  /// Matches the start of a class member. In formatted code, only the first line of a member or of
  /// its annotations is indented by two spaces.
  private static final Pattern MEMBER_START = Pattern.compile("(?<=[;{}]\n)\n*(?=  [^ }])");

  private static final Pattern MEMBER_NAME = Pattern.compile("(?m)^  [^ @][^(=]*?(\\w+)(\\(| =)");

  @Test
  void tableHasEachOption() throws IOException {
    assertThat(table().keySet())
        .as("the options in %s", TABLE)
        .containsExactlyInAnyOrderElementsOf(options().keySet());
  }

  @Test
  void namedTestsUseTheirOptions() throws IOException {
    for (var row : table().entrySet()) {
      if (row.getValue().equals(COMPATIBILITY)) {
        continue;
      }
      var name = row.getValue().split("#", 2);
      var file = TESTS.resolve("java/io/quorate/system/" + name[0] + ".java");
      assertThat(file).as("the test of %s", row.getKey()).exists();
      var code = codeOf(Files.readString(file), name[1]);
      assertThat(code).as("%s is a test", row.getValue()).isNotEmpty();
      assertThat(uses(code, row.getKey())).as("%s uses %s", row.getValue(), row.getKey()).isTrue();
    }
  }

  @Test
  void optionsWithoutEffectSaySo() throws IOException {
    var table = table();
    for (var option : options().entrySet()) {
      var verdict = table.getOrDefault(option.getKey(), "");
      var help = option.getValue();
      assertThat(help.toLowerCase(Locale.ROOT).contains(FOR_COMPATIBILITY))
          .as("whether %s is %s: %s", option.getKey(), FOR_COMPATIBILITY, help)
          .isEqualTo(verdict.equals(COMPATIBILITY));
    }
  }

  @Test
  void helpSaysThatEtcdsOtherFlagsAreForCompatibility() {
    assertThat(command("server").usageMessage().description())
        .anyMatch(line -> line.startsWith("etcd's flags") && line.contains(FOR_COMPATIBILITY));
  }

  @Test
  void onlyTheCodeOfTheNamedTestCounts() {
    var source =
        """
        class SomeIT {
          private static final String FLAG = "--in-constant";

          /// "--in-comment"
          @Test
          void named() {
            helper("--in-test=1");
          }

          private void helper(String flag) {
            start(FLAG, NONE.quota(1));
          }

          @Test
          void other() {
            start("--in-other");
          }
        }
        """;
    var code = codeOf(source, "named");
    assertThat(List.of("server --in-test", "server --in-constant", "GroupOptions.quota"))
        .allMatch(option -> uses(code, option));
    assertThat(List.of("server --in", "server --in-comment", "server --in-other", "A.owner"))
        .noneMatch(option -> uses(code, option));
    assertThat(codeOf(source, "helper")).isEmpty();
    assertThat(codeOf(source, "missing")).isEmpty();
  }

  /// The test or the verdict of each option.
  private static Map<String, String> table() throws IOException {
    var table = new TreeMap<String, String>();
    for (var line : Files.readAllLines(TABLE)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        var cells = line.split(" {2,}", -1);
        assertThat(cells).as("the cells of a row").hasSize(2);
        assertThat(table.put(cells[0], cells[1])).as("another row of %s", cells[0]).isNull();
      }
    }
    return table;
  }

  /// All options, each with its help.
  private static Map<String, String> options() throws IOException {
    var options = new TreeMap<String, String>();
    FLAG.matcher(ServerConfig.help())
        .results()
        .forEach(flag -> options.put("server " + flag.group(1), flag.group(2)));

    var ofAllCommands = command("group describe").optionsMap().keySet();
    for (var name : List.of("group create", "group set", "protocol switch")) {
      for (var option : command(name).options()) {
        if (!ofAllCommands.contains(option.longestName())) {
          options.put(name + " " + option.longestName(), String.join(" ", option.description()));
        }
      }
    }

    for (var type : List.of(GroupOptions.class, ProtocolSwitch.class)) {
      var file = "java/client/src/main/java/%s.java".formatted(type.getName().replace('.', '/'));
      var members = members(Files.readString(Built.ROOT.resolve(file)));
      for (var method : type.getDeclaredMethods()) {
        if (Modifier.isPublic(method.getModifiers())) {
          options.put(
              type.getSimpleName() + "." + method.getName(),
              Objects.requireNonNull(members.get(method.getName())));
        }
      }
    }
    return options;
  }

  private static CommandSpec command(String name) {
    var words = name.split(" ", -1);
    var command = Main.commandLine(words);
    for (var word : words) {
      command = Objects.requireNonNull(command.getSubcommands().get(word));
    }
    return command.getCommandSpec();
  }

  /// The text of the methods and fields of a class, by their names.
  private static Map<String, String> members(String source) {
    var members = new TreeMap<String, String>();
    for (var member : MEMBER_START.split(source, -1)) {
      var name = MEMBER_NAME.matcher(withoutComments(member));
      if (name.find()) {
        members.merge(name.group(1), member, String::concat);
      }
    }
    return members;
  }

  private static String withoutComments(String code) {
    return code.replaceAll("(?m)^ *//.*\n", "");
  }

  /// The code of a test, and of the members of its class that it uses; empty if there is no such
  /// test.
  private static String codeOf(String source, String test) {
    var unused = members(withoutComments(source));
    var code = unused.remove(test);
    if (code == null || !Pattern.compile("@(Parameterized)?Test\\b").matcher(code).find()) {
      return "";
    }
    var used = new ArrayList<>(List.of(code));
    for (int i = 0; i < used.size(); i++) {
      for (var word : used.get(i).split("\\W+", -1)) {
        var member = unused.remove(word);
        if (member != null) {
          used.add(member);
        }
      }
    }
    return String.join("", used);
  }

  /// Whether code calls a method, or has a flag or its variable in a string.
  private static boolean uses(String code, String option) {
    int dashes = option.indexOf("--");
    if (dashes < 0) {
      return code.contains(option.substring(option.indexOf('.')) + "(");
    }
    var name = option.substring(dashes + 2);
    var variable = "QUORATE_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    return Pattern.compile("[\" ](--%s|%s)[=\"]".formatted(name, variable)).matcher(code).find();
  }
}
