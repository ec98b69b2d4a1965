package io.holdfast.config.internal.mapping;

import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * A generated implementation of a mapping interface, whose methods get their results from a
 * function of their index. A {@link java.lang.reflect.Proxy} would allocate in default methods, and
 * could not return a package-private type from a public interface.
 *
 * @param members the interface's abstract methods, in the order of their indexes
 */
record FacadeClass(Constructor<?> constructor, List<Method> members) {
  /** The index with which {@code toString} calls the function. */
  static final int TO_STRING = -1;

  private static final System.Logger LOG = System.getLogger(FacadeClass.class.getName());
  private static final String FUNCTION = Type.getDescriptor(IntFunction.class);
  private static final String FIELD = "values";

  /** Makes the names unique, since two threads may generate a class for one interface. */
  private static final AtomicInteger COUNT = new AtomicInteger();

  private static final ClassValue<Optional<FacadeClass>> CLASSES =
      new ClassValue<>() {
        @Override
        protected Optional<FacadeClass> computeValue(Class<?> type) {
          return supports(type) ? define(type) : Optional.empty();
        }
      };

  /** Returns the class for an interface; empty if it cannot have one. */
  static Optional<FacadeClass> of(Class<?> type) {
    return CLASSES.get(type);
  }

  /**
   * Returns whether every abstract method is a plain accessor. That is not so if Kotlin has moved
   * the bodies of default methods to a nested class. A facade cannot be serialized either.
   */
  static boolean supports(Class<?> type) {
    return !Serializable.class.isAssignableFrom(type)
        && membersOf(type).stream()
            .noneMatch(one -> one.getParameterCount() > 0 || hasKotlinBody(one));
  }

  private static boolean hasKotlinBody(Method method) {
    return Stream.of(method.getDeclaringClass().getDeclaredClasses())
        .filter(nested -> nested.getSimpleName().equals("DefaultImpls"))
        .flatMap(nested -> Stream.of(nested.getMethods()))
        .anyMatch(body -> body.getName().equals(method.getName()));
  }

  private static List<Method> membersOf(Class<?> type) {
    Map<String, Method> bySignature = new LinkedHashMap<>();
    for (Method method : type.getMethods()) {
      if (Modifier.isAbstract(method.getModifiers())) {
        bySignature.putIfAbsent(signature(method), method);
      }
    }
    Stream.of(Object.class.getMethods()).map(FacadeClass::signature).forEach(bySignature::remove);
    return List.copyOf(bySignature.values());
  }

  private static String signature(Method method) {
    return method.getName() + Type.getMethodDescriptor(method);
  }

  private static Optional<FacadeClass> define(Class<?> type) {
    List<Method> members = membersOf(type);
    try {
      Class<?> defined =
          MethodHandles.privateLookupIn(type, MethodHandles.lookup())
              .defineClass(generate(type, members));
      members.forEach(member -> member.setAccessible(true));
      return Optional.of(new FacadeClass(defined.getConstructor(IntFunction.class), members));
    } catch (ReflectiveOperationException closed) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} is not live in constructors; open its package to io.holdfast.config: {1}",
          type.getName(),
          closed.getMessage());
      return Optional.empty();
    }
  }

  private static byte[] generate(Class<?> type, List<Method> members) {
    String name = Type.getInternalName(type) + "$$Live" + COUNT.incrementAndGet();
    String parent = Type.getInternalName(Object.class);
    ClassWriter file = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    file.visit(
        Opcodes.V17,
        Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC,
        name,
        null,
        parent,
        new String[] {Type.getInternalName(type)});
    file.visitField(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL, FIELD, FUNCTION, null, null)
        .visitEnd();
    MethodVisitor code =
        file.visitMethod(Opcodes.ACC_PUBLIC, "<init>", "(" + FUNCTION + ")V", null, null);
    code.visitVarInsn(Opcodes.ALOAD, 0);
    code.visitMethodInsn(Opcodes.INVOKESPECIAL, parent, "<init>", "()V", false);
    code.visitVarInsn(Opcodes.ALOAD, 0);
    code.visitVarInsn(Opcodes.ALOAD, 1);
    code.visitFieldInsn(Opcodes.PUTFIELD, name, FIELD, FUNCTION);
    code.visitInsn(Opcodes.RETURN);
    code.visitMaxs(0, 0);
    for (int index = 0; index < members.size(); index++) {
      addAccessor(
          file, name, members.get(index).getName(), members.get(index).getReturnType(), index);
    }
    addAccessor(file, name, "toString", String.class, TO_STRING);
    return file.toByteArray();
  }

  private static void addAccessor(
      ClassWriter file, String owner, String name, Class<?> result, int index) {
    String descriptor = Type.getMethodDescriptor(Type.getType(result));
    String boxed = Type.getInternalName(MethodType.methodType(result).wrap().returnType());
    MethodVisitor code = file.visitMethod(Opcodes.ACC_PUBLIC, name, descriptor, null, null);
    code.visitVarInsn(Opcodes.ALOAD, 0);
    code.visitFieldInsn(Opcodes.GETFIELD, owner, FIELD, FUNCTION);
    code.visitLdcInsn(index);
    code.visitMethodInsn(
        Opcodes.INVOKEINTERFACE,
        Type.getInternalName(IntFunction.class),
        "apply",
        "(I)Ljava/lang/Object;",
        true);
    code.visitTypeInsn(Opcodes.CHECKCAST, boxed);
    if (result.isPrimitive()) {
      code.visitMethodInsn(
          Opcodes.INVOKEVIRTUAL, boxed, result.getName() + "Value", descriptor, false);
    }
    code.visitInsn(Type.getType(result).getOpcode(Opcodes.IRETURN));
    code.visitMaxs(0, 0);
  }

  Object newFacade(IntFunction<Object> values) {
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException failure) {
      throw new IllegalStateException("cannot create " + constructor.getName(), failure);
    }
  }
}
