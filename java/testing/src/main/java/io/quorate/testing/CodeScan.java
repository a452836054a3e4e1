package io.quorate.testing;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds lines that may be nondeterministic in the code that a machine runs. It follows calls into
/// the classes of the machine's jar or folder, but not into libraries. A finding can explain a
/// difference between copies, but alone it proves nothing.
final class CodeScan {
  private static final int MAX_SHOWN = 6;
  private static final List<String> ENTRIES =
      List.of("<init>", "onVersion", "apply", "save", "load");

  /// The kinds of nondeterminism that can make copies of a machine differ, each with the calls that
  /// indicate it.
  enum Kind {
    STATIC("changes a static field", "Make it an instance field.", ""),
    CLOCK(
        "reads a clock",
        "Use context.time().",
        "java.lang.System.(currentTimeMillis|nanoTime)|java.time.*\\.now|java.time.Clock.system.*"
            + "|java.util.Calendar.getInstance"),
    RANDOM(
        "draws a random number",
        "Draw it in the caller, and put it into the command.",
        "java.lang.Math.random|java.util.UUID.randomUUID|java\\..*Random(Generator)?\\.next.*"
            + "|java.util.Collections.shuffle"),
    HASH_ORDER(
        "may depend on the order of a hash set or map",
        "Use a TreeSet or TreeMap.",
        "java.util.(concurrent.Concurrent|Identity)?Hash(Map|Set).<init>|java.util.(Set|Map).(of|copyOf)"
            + "|java.util.stream.Collectors.(toSet|toMap|groupingBy)"
            + "|java.lang.System.identityHashCode|java.lang.Object.hashCode"),
    ENVIRONMENT(
        "may depend on the settings of its JVM",
        "Name the locale, time zone or charset.",
        "java.lang.System.get(env|Property)|java\\..*\\.(getDefault|systemDefault|defaultCharset)"
            + "|java.lang.String.(toUpperCase|toLowerCase|format|formatted|getBytes)");

    private final String finding;
    private final String advice;
    private final Pattern calls;

    Kind(String finding, String advice, String calls) {
      this.finding = finding;
      this.advice = advice;
      this.calls = Pattern.compile(calls);
    }
  }

  /// A line of the machine's code that may be nondeterministic.
  ///
  /// @param place the location, formatted as in a stack trace so that an IDE links to it
  private record Finding(Kind kind, String place, String what) {}

  private final Class<?> machineClass;
  private final Set<Finding> findings = new LinkedHashSet<>();
  private final Set<Field> statics = new LinkedHashSet<>();
  private final Set<String> visited = new HashSet<>();

  CodeScan(Class<?> machineClass) {
    this.machineClass = machineClass;
    ENTRIES.forEach(method -> visit(machineClass, method));
  }

  /// Describes the findings of the given kinds. Each finding has a line of its own, preceded by a
  /// line break.
  String describe(Kind... kinds) {
    return Stream.of(kinds)
        .flatMap(kind -> findings.stream().filter(each -> each.kind == kind).limit(MAX_SHOWN))
        .map(each ->
            "\n%s %s: %s. %s".formatted(each.place, each.kind.finding, each.what, each.kind.advice))
        .collect(Collectors.joining());
  }

  /// Returns the current values of the static fields that the machine's code uses, keyed by the
  /// fields' names.
  Map<String, String> staticValues(Values values) {
    var all = new LinkedHashMap<String, String>();
    statics.forEach(
        each -> all.put(Values.nameOf(each), values.describe(Values.valueOf(each, null))));
    return all;
  }

  /// Scans all methods with this name that a call on `type` may reach.
  private void visit(@Nullable Class<?> type, String method) {
    if (type == null
        || !Values.isBeside(machineClass, type)
        || !visited.add(type.getName() + "." + method)) {
      return;
    }
    parse(type)
        .ifPresent(model ->
            model.methods().stream()
                .filter(each -> each.methodName().equalsString(method))
                .flatMap(each -> each.code().stream())
                .forEach(code -> scan(type, model, method, code)));
    visit(type.getSuperclass(), method);
    if (type.isSealed()) {
      Stream.of(type.getPermittedSubclasses()).forEach(each -> visit(each, method));
    }
  }

  private void scan(Class<?> type, ClassModel model, String method, CodeModel code) {
    var file =
        model
            .findAttribute(Attributes.sourceFile())
            .map(source -> source.sourceFile().stringValue())
            .orElse("Unknown Source");
    var place = "%s.%s(%s)".formatted(type.getName(), method, file);
    for (var element : code) {
      if (element instanceof LineNumber line) {
        place = "%s.%s(%s:%s)".formatted(type.getName(), method, file, line.line());
      } else if (element instanceof InvokeInstruction call) {
        if (!namesItsSettings(call)) {
          onCall(place, call.owner().asSymbol(), call.name().stringValue());
        }
        if (isNewDate(call)) {
          findings.add(new Finding(Kind.CLOCK, place, "new Date()"));
        }
      } else if (element instanceof InvokeDynamicInstruction lambda) {
        for (var argument : lambda.bootstrapArgs()) {
          if (argument instanceof DirectMethodHandleDesc target) {
            onCall(place, target.owner(), target.methodName());
          }
        }
      } else if (element instanceof FieldInstruction access) {
        onField(place, access);
      }
    }
  }

  /// Whether a call names its locale or charset, such as `getBytes(UTF_8)`, and so gives the same
  /// result in each JVM.
  private static boolean namesItsSettings(InvokeInstruction call) {
    return call.owner().name().equalsString("java/lang/String")
        && call.typeSymbol().parameterList().stream()
            .anyMatch(type -> List.of("Locale", "Charset").contains(type.displayName()));
  }

  private static boolean isNewDate(InvokeInstruction call) {
    return call.owner().name().equalsString("java/util/Date")
        && call.name().equalsString("<init>")
        && call.typeSymbol().parameterCount() == 0;
  }

  private void onCall(String place, ClassDesc owner, String method) {
    for (var kind : Kind.values()) {
      if (kind.calls.matcher(nameOf(owner) + "." + method).matches()) {
        var simple = owner.displayName();
        findings.add(
            new Finding(kind, place, method.equals("<init>") ? simple : simple + "." + method));
      }
    }
    visit(find(owner), method);
  }

  private void onField(String place, FieldInstruction access) {
    var owner = find(access.owner().asSymbol());
    boolean isWrite = access.opcode() == Opcode.PUTSTATIC;
    if (owner == null
        || !Values.isBeside(machineClass, owner)
        || (!isWrite && access.opcode() != Opcode.GETSTATIC)) {
      return;
    }
    for (var field : owner.getDeclaredFields()) {
      if (access.name().equalsString(field.getName())) {
        statics.add(field);
        if (isWrite) {
          findings.add(new Finding(Kind.STATIC, place, Values.nameOf(field)));
        }
      }
    }
  }

  private static String nameOf(ClassDesc type) {
    return (type.packageName().isEmpty() ? "" : type.packageName() + ".") + type.displayName();
  }

  private @Nullable Class<?> find(ClassDesc type) {
    try {
      return Class.forName(nameOf(type), false, machineClass.getClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
    }
  }

  static Optional<ClassModel> parse(Class<?> type) {
    try (var in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
