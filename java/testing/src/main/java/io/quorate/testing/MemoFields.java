package io.quorate.testing;

import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the fields in which an object caches a computed result, such as its hash code or its size.
/// Such a field is not used by `equals`, and only constructors and getters assign it.
final class MemoFields {
  private static final ClassValue<Set<String>> NAMES =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          return CodeScan.parse(type).map(MemoFields::of).orElse(Set.of());
        }
      };

  private MemoFields() {}

  static boolean contains(Field field) {
    return NAMES.get(field.getDeclaringClass()).contains(field.getName());
  }

  private static Set<String> of(ClassModel type) {
    var memos = new HashSet<String>();
    var state = new HashSet<String>();
    boolean hasEquals = false;
    for (var method : type.methods()) {
      if (method.methodName().equalsString("equals")) {
        hasEquals = true;
        state.addAll(fieldsIn(method, Opcode.GETFIELD));
      } else if (!method.methodName().equalsString(ConstantDescs.INIT_NAME)) {
        (isGetter(method) ? memos : state).addAll(fieldsIn(method, Opcode.PUTFIELD));
      }
    }
    memos.removeAll(state);
    return hasEquals ? memos : Set.of();
  }

  private static boolean isGetter(MethodModel method) {
    var signature = method.methodTypeSymbol();
    return signature.parameterCount() == 0 && !signature.returnType().equals(ConstantDescs.CD_void);
  }

  private static Set<String> fieldsIn(MethodModel method, Opcode access) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .filter(element -> element instanceof FieldInstruction field && field.opcode() == access)
        .map(element -> ((FieldInstruction) element).name().stringValue())
        .collect(Collectors.toSet());
  }
}
