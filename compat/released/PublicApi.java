import com.google.gson.JsonParser;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints the public API of jars on the class path, one fact per line. A compatible version prints
/// at least the same lines. A type lists its inherited members too, so they may move to a
/// supertype.
public final class PublicApi {
  private static final String API_CLASS =
      "io/quorate/(client|embedded|junit|testing|spring|spring/test)/[\\w$]+\\.class";
  private static final String PROPERTIES = "META-INF/spring-configuration-metadata.json";

  private PublicApi() {}

  public static void main(String[] jars) throws Exception {
    var lines = new TreeSet<String>();
    for (var path : jars) {
      try (var jar = new JarFile(path)) {
        lines.addAll(properties(jar));
        for (var entry : jar.stream().filter(each -> each.getName().matches(API_CLASS)).toList()) {
          // Other classes may need libraries that only the application brings.
          if (!ClassFile.of()
              .parse(jar.getInputStream(entry).readAllBytes())
              .flags()
              .has(AccessFlag.PUBLIC)) {
            continue;
          }
          var name = entry.getName().replace(".class", "").replace('/', '.');
          var type = Class.forName(name, false, ClassLoader.getSystemClassLoader());
          if (isPublic(type)) {
            facts(type).forEach(fact -> lines.add(name + ": " + fact));
          }
        }
      }
    }
    lines.forEach(
        line -> System.out.println(line.replaceAll("io\\.quorate\\.|java\\.lang\\.", "")));
  }

  /// The name, type and default of each property of a starter for Spring Boot.
  private static Set<String> properties(JarFile jar) throws IOException {
    var facts = new TreeSet<String>();
    var entry = jar.getEntry(PROPERTIES);
    if (entry != null) {
      var text = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
      for (var each : JsonParser.parseString(text).getAsJsonObject().getAsJsonArray("properties")) {
        var property = each.getAsJsonObject();
        facts.add(
            "property %s: %s, default %s"
                .formatted(
                    property.get("name").getAsString(),
                    property.get("type").getAsString(),
                    property.has("defaultValue") ? property.get("defaultValue") : "none"));
      }
    }
    return facts;
  }

  private static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
  }

  private static Set<String> facts(Class<?> type) {
    var facts = new TreeSet<String>();
    facts.add(type.isInterface() ? "interface" : "class");
    supertypes(type).filter(PublicApi::isPublic).forEach(each -> facts.add("is " + each.getName()));
    for (var field : type.getFields()) {
      facts.add(declaration(field, field.getGenericType()));
    }
    for (var constructor : type.getConstructors()) {
      facts.add("new" + parameters(constructor));
    }
    var required = new TreeSet<String>();
    for (var method : type.getMethods()) {
      if (isOwn(method)) {
        facts.add(declaration(method, method.getGenericReturnType()) + parameters(method));
      }
      if (Modifier.isAbstract(method.getModifiers())) {
        required.add(method.getName() + parameters(method));
      }
    }
    // These are single lines, because an addition breaks subclasses and record patterns.
    boolean isOpen = !type.isSealed() && !Modifier.isFinal(type.getModifiers());
    if (isOpen && (type.isInterface() || type.getConstructors().length > 0)) {
      facts.add("a subtype must implement " + required);
    }
    if (type.isRecord()) {
      facts.add("components " + Stream.of(type.getRecordComponents()).toList());
    }
    return facts;
  }

  /// Methods of the JDK's classes follow from the supertypes.
  private static boolean isOwn(Method method) {
    var owner = method.getDeclaringClass();
    return (owner.isInterface() || owner.getName().startsWith("io.quorate."))
        && !Set.of("equals", "hashCode", "toString").contains(method.getName());
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    return Stream.<Class<?>>concat(
            Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(each -> each != Object.class)
        .flatMap(each -> Stream.concat(Stream.of(each), supertypes(each)));
  }

  private static String declaration(Member member, Type type) {
    var prefix = Modifier.isStatic(member.getModifiers()) ? "static " : "";
    return prefix + type.getTypeName() + " " + member.getName();
  }

  private static String parameters(Executable code) {
    var thrown = names(code.getGenericExceptionTypes());
    return "(%s%s)%s"
        .formatted(
            names(code.getGenericParameterTypes()),
            code.isVarArgs() ? "..." : "",
            thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String names(Type[] types) {
    return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
  }
}
