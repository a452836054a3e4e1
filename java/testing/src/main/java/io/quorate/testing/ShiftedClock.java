package io.quorate.testing;

import static java.lang.constant.ConstantDescs.CD_Long;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Instant;
import java.util.Calendar;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Java agent that shifts the wall clock of the [SecondJvm]. It adds an offset to each result of
/// `System.currentTimeMillis()`, in the user's classes and in the JDK's classes for dates. The
/// offset is kept in a system property, because the JDK's classes cannot see this class.
final class ShiftedClock implements ClassFileTransformer {
  private static final String OFFSET = "quorate.clock.offset";
  private static final String CLOCK_CALL = "currentTimeMillis";
  private static final ClassDesc INSTANT = ClassDesc.of("java.time.Instant");
  private static final Pattern DATES_OF_JDK =
      Pattern.compile("java/time/.*|java/util/(Date|.*Calendar)|sun/util/.*/Calendar.*");

  private final ClassFile files =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())));

  private ShiftedClock() {}

  /// Writes the jar for the option `-javaagent`. The jar has only a manifest, because the agent's
  /// class comes from the class path.
  static void writeAgent(Path jar) throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", SecondJvm.class.getName());
    manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  static void install(Instrumentation jvm) throws UnmodifiableClassException {
    System.setProperty(OFFSET, "0");
    // The JDK's classes for dates are loaded first, because the JVM does not transform a class that
    // is first loaded while the transformer runs.
    var unused = List.of(Instant.now(), Calendar.getInstance().toInstant());
    jvm.addTransformer(new ShiftedClock(), true);
    jvm.retransformClasses(
        Stream.of(jvm.getAllLoadedClasses())
            .filter(each -> DATES_OF_JDK.matcher(each.getName().replace('.', '/')).matches())
            .filter(jvm::isModifiableClass)
            .toArray(Class<?>[]::new));
  }

  /// Shifts the clock to a time, from which it keeps running.
  static void setTo(Instant time) {
    System.setProperty(OFFSET, "0");
    System.setProperty(OFFSET, Long.toString(time.toEpochMilli() - System.currentTimeMillis()));
    if (Math.abs(Instant.now().getEpochSecond() - time.getEpochSecond()) > 3600) {
      throw new IllegalStateException("the clock of this JDK cannot be shifted");
    }
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] bytes) {
    // Among the JDK's classes, only those for dates are transformed, because the JDK's timers must
    // keep the real clock.
    boolean isWanted = name != null && (loader != null || DATES_OF_JDK.matcher(name).matches());
    if (!isWanted || !new String(bytes, ISO_8859_1).contains(CLOCK_CALL)) {
      return null;
    }
    return files.transformClass(
        files.parse(bytes),
        (type, element) -> {
          if (element instanceof MethodModel method && readsClock(method)) {
            // The method behind `Instant.now()` uses the milliseconds only to calibrate itself, so
            // the instant that it returns is shifted instead.
            boolean makesInstant =
                "java/time/Clock".equals(name)
                    && method.methodName().equalsString("currentInstant");
            CodeTransform shift =
                makesInstant ? ShiftedClock::shiftInstant : ShiftedClock::shiftMillis;
            type.transformMethod(method, MethodTransform.transformingCode(shift));
          } else {
            type.with(element);
          }
        });
  }

  private static boolean readsClock(MethodModel method) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .anyMatch(element -> isCall(element, "java/lang/System", CLOCK_CALL));
  }

  private static boolean isCall(CodeElement element, String owner, String method) {
    return element instanceof InvokeInstruction call
        && call.owner().name().equalsString(owner)
        && call.name().equalsString(method);
  }

  private static void shiftMillis(CodeBuilder code, CodeElement element) {
    code.with(element);
    if (isCall(element, "java/lang/System", CLOCK_CALL)) {
      pushOffset(code).ladd();
    }
  }

  private static void shiftInstant(CodeBuilder code, CodeElement element) {
    code.with(element);
    if (isCall(element, "java/time/Instant", "ofEpochSecond")) {
      pushOffset(code).invokevirtual(INSTANT, "plusMillis", MethodTypeDesc.of(INSTANT, CD_long));
    }
  }

  private static CodeBuilder pushOffset(CodeBuilder code) {
    return code.ldc(OFFSET)
        .invokestatic(CD_Long, "getLong", MethodTypeDesc.of(CD_Long, CD_String))
        .invokevirtual(CD_Long, "longValue", MethodTypeDesc.of(CD_long));
  }
}
