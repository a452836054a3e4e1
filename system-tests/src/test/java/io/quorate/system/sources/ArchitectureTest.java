package io.quorate.system.sources;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the class files against the rules for modules in `docs/ARCHITECTURE.md`.
@Tag("slow")
class ArchitectureTest {
  /// The modules in order. Each imports only modules above it.
  private static final List<String> MODULES =
      List.of(
          "api",
          "base",
          "journal",
          "consensus",
          "replica",
          "node",
          "store",
          "services",
          "archive",
          "move",
          "client",
          "simulation",
          "server",
          "embedded",
          "testing",
          "junit",
          "spring",
          "cli");

  /// Modules that must be deterministic, because the same seed must give the same run.
  private static final List<String> DETERMINISTIC =
      List.of(
          "base",
          "journal",
          "consensus",
          "replica",
          "node",
          "store",
          "services",
          "archive",
          "move",
          "simulation");

  /// The parts of the store in order. Each imports only parts above it.
  private static final List<String> PARTS_OF_THE_STORE =
      List.of("storage", "etcd", "cluster", "zookeeper", "state");

  /// The deterministic part of the module `client`.
  private static final String CLIENT_CORE = "io.quorate.client.core";

  /// Methods whose results differ between runs or machines, by class; `*` means all methods.
  private static final Map<String, List<String>> CHANCE =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry(
                  "java.lang.System",
                  List.of(
                      "nanoTime",
                      "currentTimeMillis",
                      "identityHashCode",
                      "getenv",
                      "getProperty",
                      "getProperties")),
              Map.entry("java.lang.Math", List.of("random")),
              Map.entry("java.lang.Thread", List.of("*")),
              Map.entry("java.lang.ThreadLocal", List.of("*")),
              Map.entry("java.lang.Runtime", List.of("*")),
              Map.entry("java.lang.Object", List.of("hashCode", "wait", "notify", "notifyAll")),
              Map.entry("java.time.Clock", List.of("*")),
              Map.entry("java.time.Instant", List.of("now")),
              Map.entry("java.time.LocalDateTime", List.of("now")),
              Map.entry("java.time.ZonedDateTime", List.of("now")),
              Map.entry("java.util.Random", List.of("*")),
              Map.entry("java.util.UUID", List.of("randomUUID")),
              Map.entry("java.util.HashMap", List.of("*")),
              Map.entry("java.util.HashSet", List.of("*")),
              Map.entry("java.util.IdentityHashMap", List.of("*")),
              Map.entry("java.util.WeakHashMap", List.of("*")),
              Map.entry("java.util.Set", List.of("of", "copyOf")),
              Map.entry("java.util.Map", List.of("of", "ofEntries", "copyOf")),
              Map.entry("java.util.Collection", List.of("parallelStream")),
              Map.entry("java.util.stream.BaseStream", List.of("parallel")),
              Map.entry("java.util.stream.Collectors", List.of("toSet", "toMap", "groupingBy")),
              Map.entry("java.util.stream.StreamSupport", List.of("*")),
              Map.entry("java.util.Locale", List.of("getDefault")),
              Map.entry("java.util.TimeZone", List.of("getDefault")),
              Map.entry("java.time.ZoneId", List.of("systemDefault")),
              Map.entry("java.time.LocalDate", List.of("now")),
              Map.entry("java.nio.charset.Charset", List.of("defaultCharset")),
              Map.entry("java.security.SecureRandom", List.of("*"))));

  private static final List<String> CHANCE_PACKAGES =
      List.of(
          "java.util.concurrent", "java.io.File", "java.nio.file", "java.nio.channels", "java.net");

  private static final Map<String, JavaClasses> IMPORTED = new TreeMap<>();

  private static JavaClasses classesOf(String module) {
    return IMPORTED.computeIfAbsent(module, ArchitectureTest::importClasses);
  }

  private static JavaClasses importClasses(String module) {
    var folder =
        Stream.of("core", "tools", "java", ".")
            .map(parent -> Path.of("..", parent, module))
            .filter(each -> Files.exists(each.resolve("pom.xml")))
            .findFirst()
            .orElseThrow();
    var classes = new ClassFileImporter().importPath(folder.resolve("target", "classes"));
    assertThat(classes).as("classes of module %s", module).isNotEmpty();
    return classes;
  }

  private static String moduleOf(JavaClass type) {
    var name = type.getPackageName();
    if (!name.startsWith("io.quorate.")) {
      return "";
    }
    return name.substring("io.quorate.".length()).replaceAll("[.].*", "");
  }

  @Test
  void modulesImportOnlyLowerModules() {
    for (var module : MODULES) {
      var above = MODULES.subList(0, MODULES.indexOf(module) + 1);
      noClasses()
          .should()
          .dependOnClassesThat(
              describe(
                  "belong to a module below " + module,
                  type -> !moduleOf(type).isEmpty() && !above.contains(moduleOf(type))))
          .check(classesOf(module));
    }
  }

  /// The JVM reads most of its settings only once, so the effect of a static initializer that
  /// changes one would depend on which class is loaded first.
  @Test
  void noStaticInitializerChangesASettingOfTheJvm() {
    var found =
        MODULES.stream()
            .flatMap(module -> classesOf(module).stream())
            .flatMap(type -> type.getStaticInitializer().stream())
            .flatMap(initializer -> initializer.getMethodCallsFromSelf().stream())
            .filter(call -> call.getTargetOwner().getPackageName().matches("javax?\\..*"))
            .filter(call -> call.getName().matches("setProperty|setDefault.*|addProvider"))
            .map(call -> call.getDescription());
    assertThat(found).isEmpty();
  }

  @Test
  void packagesOfAModuleFormNoCircle() {
    for (var module : MODULES) {
      slices()
          .matching("io.quorate.(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(
              DescribedPredicate.alwaysTrue(),
              describe(
                  "are implemented outside of the client", ArchitectureTest::isPortOfTheClient))
          .check(classesOf(module));
    }
  }

  @Test
  void partsOfTheStoreImportOnlyLowerParts() {
    var found = new TreeSet<String>();
    for (var type : classesOf("store")) {
      for (var dependency : type.getDirectDependenciesFromSelf()) {
        var target = dependency.getTargetClass().getBaseComponentType();
        if (moduleOf(target).equals("store") && placeInTheStore(target) > placeInTheStore(type)) {
          found.add(dependency.getDescription());
        }
      }
    }
    assertThat(found).isEmpty();
  }

  /// The classes at the top of the store come after all parts.
  private static int placeInTheStore(JavaClass type) {
    var names = type.getPackageName().split("[.]", -1);
    if (names.length == 3) {
      return PARTS_OF_THE_STORE.size();
    }
    assertThat(PARTS_OF_THE_STORE).as("the part of %s", type.getName()).contains(names[3]);
    return PARTS_OF_THE_STORE.indexOf(names[3]);
  }

  /// The inner packages of the client use these interfaces, which are released and cannot move.
  private static boolean isPortOfTheClient(JavaClass type) {
    return isForMachines(type) || type.getName().startsWith("io.quorate.client.InProcessPort");
  }

  @Test
  void clientImportsOnlyTheApi() {
    noClasses()
        .should()
        .dependOnClassesThat(
            describe(
                "belong to neither client nor api",
                type -> !List.of("", "client", "api").contains(moduleOf(type))))
        .check(classesOf("client"));
  }

  @Test
  void toolsUseNoCodeOfTheNodeLoop() {
    for (var tool : List.of("archive", "move")) {
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.quorate.node..")
          .check(classesOf(tool));
    }
  }

  @Test
  void starterUsesOnlyThePublicTypesOfTheClient() {
    var allowed = List.of("io.quorate.client", "io.quorate.spring");
    noClasses()
        .should()
        .dependOnClassesThat(
            describe(
                "belong to another package of Quorate",
                type -> !moduleOf(type).isEmpty() && !allowed.contains(type.getPackageName())))
        .check(classesOf("spring"));
  }

  @Test
  void springTestsUseOnlyPublicTypes() {
    var allowed = List.of("io.quorate.client", "io.quorate.embedded", "io.quorate.spring.test");
    noClasses()
        .should()
        .dependOnClassesThat(
            describe(
                "belong to another package of Quorate",
                type -> !moduleOf(type).isEmpty() && !allowed.contains(type.getPackageName())))
        .check(classesOf("spring-test"));
  }

  @Test
  void consensusDependsOnlyOnTheJdkAndTheBaseModule() {
    noClasses()
        .should()
        .dependOnClassesThat(
            describe(
                "are neither the JDK's, nor the base module's, nor its own",
                type ->
                    !type.getPackageName().startsWith("java.")
                        && !type.getPackageName().startsWith("io.quorate.base")
                        && !type.getPackageName().startsWith("io.quorate.consensus")
                        && !type.getPackageName().startsWith("org.jspecify")
                        && !type.getPackageName().isEmpty()))
        .check(classesOf("consensus"));
  }

  @Test
  void protocolsAreIndependentOfEachOther() {
    for (var protocol : List.of("raft", "paxos", "zab")) {
      noClasses()
          .that()
          .resideInAPackage("io.quorate.consensus." + protocol + "..")
          .should()
          .dependOnClassesThat(
              describe(
                  "belong to another protocol",
                  type ->
                      type.getPackageName().startsWith("io.quorate.consensus.")
                          && !type.getPackageName().endsWith(".wire")
                          && !type.getPackageName().endsWith(".shared")
                          && !type.getPackageName().endsWith("." + protocol)))
          .allowEmptyShould(true)
          .check(classesOf("consensus"));
    }
  }

  @Test
  void simulatedCodeIsDeterministic() {
    var found = new ArrayList<String>();
    var types =
        new ArrayList<JavaClass>(
            classesOf("client").that(JavaClass.Predicates.resideInAPackage(CLIENT_CORE + "..")));
    DETERMINISTIC.forEach(module -> types.addAll(classesOf(module)));
    for (var type : types) {
      for (var access : type.getAccessesFromSelf()) {
        if (isChance(access)) {
          found.add(access.getDescription());
        }
      }
    }
    assertThat(found).isEmpty();
  }

  @Test
  void coreOfTheClientKnowsNothingOfItsShell() {
    noClasses()
        .that()
        .resideInAPackage(CLIENT_CORE + "..")
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAnyPackage(
                    "io.quorate.client", "io.quorate.client.shell", "io.netty..", "io.grpc.netty..")
                .and(describe("are not for users' machines", type -> !isForMachines(type))))
        .check(classesOf("client"));
  }

  /// The simulator for users has its own copy of the client's core, and shares only these types.
  private static boolean isForMachines(JavaClass type) {
    return type.getName().matches("io\\.quorate\\.client\\.(Machine|MachineType|Codec)(\\$.*)?");
  }

  @Test
  void typesForMachinesDependOnlyOnTheJdk() {
    noClasses()
        .that(describe("are for users' machines", ArchitectureTest::isForMachines))
        .should()
        .dependOnClassesThat(
            describe(
                "are neither the JDK's nor their own",
                type ->
                    !isForMachines(type)
                        && !type.getPackageName().matches("java\\..*|org.jspecify.*|")))
        .check(classesOf("client"));
  }

  /// Internals may change in any release of a library, so an upgrade has to check these classes.
  @Test
  void onlyTwoClassesUseInternalsOfGrpcAndNetty() {
    var users = new TreeSet<String>();
    for (var module : MODULES) {
      for (var type : classesOf(module)) {
        if (type.getDirectDependenciesFromSelf().stream()
            .anyMatch(dependency -> isInternal(dependency.getTargetClass()))) {
          users.add(type.getName().replaceAll("[$].*", ""));
        }
      }
    }
    assertThat(users)
        .containsExactly("io.quorate.cli.process.Logging", "io.quorate.server.rpc.FirstBytes");
  }

  private static boolean isInternal(JavaClass type) {
    return type.getName().matches("io\\.(grpc|netty)\\b.*\\.(internal\\.|Internal).*")
        || type.isAnnotatedWith("io.grpc.Internal");
  }

  /// Methods that use the machine's locale or charset unless one is passed.
  private static boolean isOfTheLocale(JavaAccess<?> access) {
    if (!(access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget target)) {
      return false;
    }
    var parameters = target.getRawParameterTypes();
    var first = parameters.isEmpty() ? "" : parameters.getFirst().getName();
    return switch (access.getTargetOwner().getName() + "." + target.getName()) {
      case "java.lang.String.toLowerCase",
          "java.lang.String.toUpperCase",
          "java.lang.String.getBytes" ->
          parameters.isEmpty();
      case "java.lang.String.format", "java.io.PrintStream.printf", "java.io.PrintStream.format" ->
          first.equals("java.lang.String");
      default -> false;
    };
  }

  private static boolean isChance(JavaAccess<?> access) {
    if (isOfTheLocale(access)) {
      return true;
    }
    var owner = access.getTargetOwner();
    if (CHANCE_PACKAGES.stream().anyMatch(owner.getName()::startsWith)) {
      return true;
    }
    var methods = CHANCE.get(owner.getName());
    return methods != null
        && (methods.contains("*") || methods.contains(access.getTarget().getName()));
  }
}
