package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Reduces the instructions that ASM reads to steps. */
final class Instructions {
  private static final int VERSION_OFFSET = 4;
  private static final Step OTHER = new Step(Kind.OTHER, "", "", "");

  private Instructions() {}

  /** Throws a runtime exception if the class file has a constant or an opcode that ASM lacks. */
  static List<Code> methodsOf(byte[] content) {
    // ASM refuses the version of a later Java release, although the format rarely changes.
    ByteBuffer.wrap(content).putInt(VERSION_OFFSET, Opcodes.V17);
    ClassNode type = new ClassNode();
    new ClassReader(content).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    return type.methods.stream()
        .map(one -> new Code(one.name, one.desc, one.access, steps(one)))
        .toList();
  }

  private static List<Step> steps(MethodNode method) {
    Map<Integer, String> locals = new HashMap<>();
    int slot = Modifier.isStatic(method.access) ? 0 : 1;
    for (Type parameter : Type.getArgumentTypes(method.desc)) {
      locals.put(slot, parameter.getDescriptor());
      slot += parameter.getSize();
    }
    List<Step> steps = new ArrayList<>();
    for (AbstractInsnNode node : method.instructions) {
      if (node instanceof VarInsnNode local && node.getOpcode() == Opcodes.ASTORE) {
        locals.put(local.var, steps.get(steps.size() - 1).result());
      }
      if (node instanceof VarInsnNode local && node.getOpcode() == Opcodes.ALOAD) {
        steps.add(new Step(Kind.READ_LOCAL, "", "", locals.getOrDefault(local.var, "")));
      } else if (node.getOpcode() >= 0 && node.getOpcode() != Opcodes.CHECKCAST) {
        steps.add(step(method, node));
      }
    }
    return steps;
  }

  private static Step step(MethodNode method, AbstractInsnNode node) {
    if (node instanceof LdcInsnNode constant && constant.cst instanceof String text) {
      return new Step(Kind.TEXT, "", text, "");
    } else if (node instanceof LdcInsnNode constant && constant.cst instanceof Type type) {
      return new Step(Kind.TYPE, dotted(type.getInternalName()), "", "");
    } else if (node instanceof FieldInsnNode field) {
      return new Step(kindOf(field), dotted(field.owner), field.name, field.desc);
    } else if (node instanceof MethodInsnNode call) {
      boolean direct =
          call.getOpcode() == Opcodes.INVOKESPECIAL || call.getOpcode() == Opcodes.INVOKESTATIC;
      Kind kind = direct ? Kind.DIRECT_CALL : Kind.VIRTUAL_CALL;
      return new Step(kind, dotted(call.owner), call.name, call.desc, isGuarded(method, call), "");
    } else if (node instanceof InvokeDynamicInsnNode call) {
      if (call.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")) {
        Handle body = (Handle) call.bsmArgs[1];
        String type = Type.getReturnType(call.desc).getClassName();
        return new Step(
            Kind.LAMBDA, dotted(body.getOwner()), body.getName(), body.getDesc(), false, type);
      }
      return call.name.startsWith("makeConcat") ? new Step(Kind.CONCAT, "", "", "") : OTHER;
    }
    return OTHER;
  }

  private static Kind kindOf(FieldInsnNode field) {
    // The compiler turns int.class into Integer.TYPE.
    boolean primitive = field.name.equals("TYPE") && field.owner.startsWith("java/lang/");
    return switch (field.getOpcode()) {
      case Opcodes.GETSTATIC -> primitive ? Kind.TYPE : Kind.READ_STATIC;
      case Opcodes.PUTSTATIC -> Kind.WRITE_STATIC;
      case Opcodes.GETFIELD -> Kind.READ_FIELD;
      default -> Kind.WRITE_FIELD;
    };
  }

  private static boolean isGuarded(MethodNode method, AbstractInsnNode node) {
    int index = method.instructions.indexOf(node);
    return method.tryCatchBlocks.stream()
        .filter(block -> block.type != null && method.instructions.indexOf(block.start) < index)
        .anyMatch(block -> index < method.instructions.indexOf(block.end));
  }

  private static String dotted(String name) {
    return name.replace('/', '.');
  }
}
