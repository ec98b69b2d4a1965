package io.holdfast.config.core.classfile;

import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the methods of one class file. Throws a runtime exception for a malformed one. */
final class ClassFileParser {
  private static final int UTF8 = 1;
  private static final int CLASS = 7;
  private static final int STRING = 8;
  private static final int METHOD_HANDLE = 15;

  private static final int LDC = 18;
  private static final int LDC_W = 19;
  private static final int ALOAD = 25;
  private static final int ALOAD_0 = 42;
  private static final int ASTORE = 58;
  private static final int ASTORE_0 = 75;
  private static final int IINC = 132;
  private static final int TABLESWITCH = 170;
  private static final int LOOKUPSWITCH = 171;
  private static final int GETSTATIC = 178;
  private static final int PUTSTATIC = 179;
  private static final int GETFIELD = 180;
  private static final int PUTFIELD = 181;
  private static final int INVOKEVIRTUAL = 182;
  private static final int INVOKESPECIAL = 183;
  private static final int INVOKESTATIC = 184;
  private static final int INVOKEINTERFACE = 185;
  private static final int INVOKEDYNAMIC = 186;
  private static final int CHECKCAST = 192;
  private static final int WIDE = 196;

  private static final Pattern PARAMETER = Pattern.compile("\\[*(L[^;]+;|\\w)(?=.*\\))");
  private static final Step OTHER = new Step(Kind.OTHER, "", "", "", false);

  private final ByteBuffer bytes;

  /** The position of each constant's tag. */
  private final int[] constants;

  private final String[] texts;

  /** The position of each bootstrap method. */
  private final List<Integer> bootstraps = new ArrayList<>();

  ClassFileParser(byte[] content) throws IOException {
    bytes = ByteBuffer.wrap(content);
    skip(8);
    constants = new int[next()];
    texts = new String[constants.length];
    int index = 1;
    while (index < constants.length) {
      constants[index] = bytes.position();
      int tag = bytes.get();
      if (tag == UTF8) {
        texts[index] =
            new DataInputStream(
                    new ByteArrayInputStream(content, bytes.position(), bytes.remaining()))
                .readUTF();
      }
      int size =
          switch (tag) {
            case UTF8 -> next();
            case CLASS, STRING, 16, 19, 20 -> 2;
            case METHOD_HANDLE -> 3;
            case 3, 4, 9, 10, 11, 12, 17, 18 -> 4;
            case 5, 6 -> 8;
            default -> throw new IOException("unknown constant of type " + tag);
          };
      skip(size);
      // A long or a double takes two entries.
      index += tag == 5 || tag == 6 ? 2 : 1;
    }
  }

  /** Called once. */
  List<Code> methods() {
    skip(6);
    skip(2 * next());
    members();
    List<Member> methods = members();
    attribute("BootstrapMethods")
        .ifPresent(
            start -> {
              int position = start + 2;
              for (int count = at(start); count > 0; count--) {
                bootstraps.add(position);
                position += 4 + 2 * at(position + 2);
              }
            });
    return methods.stream()
        .map(
            one ->
                new Code(
                    one.name(),
                    one.descriptor(),
                    one.modifiers(),
                    one.code().map(code -> steps(code, parameters(one))).orElse(List.of())))
        .toList();
  }

  private record Member(int modifiers, String name, String descriptor, Optional<Integer> code) {}

  private List<Member> members() {
    List<Member> members = new ArrayList<>();
    for (int count = next(); count > 0; count--) {
      members.add(new Member(next(), texts[next()], texts[next()], attribute("Code")));
    }
    return members;
  }

  /** Skips a table of attributes, and returns the position of the content of one. */
  private Optional<Integer> attribute(String name) {
    Optional<Integer> found = Optional.empty();
    for (int count = next(); count > 0; count--) {
      boolean wanted = name.equals(texts[next()]);
      int length = bytes.getInt();
      if (wanted) {
        found = Optional.of(bytes.position());
      }
      skip(length);
    }
    return found;
  }

  /** The type of each parameter, by the index of its local variable. */
  private static Map<Integer, String> parameters(Member method) {
    Map<Integer, String> types = new HashMap<>();
    int index = Modifier.isStatic(method.modifiers()) ? 0 : 1;
    for (Matcher type = PARAMETER.matcher(method.descriptor()); type.find(); ) {
      types.put(index, type.group());
      index += type.group().equals("J") || type.group().equals("D") ? 2 : 1;
    }
    return types;
  }

  /**
   * The index of the local variable, or -1 if the instruction has neither the opcode nor one of its
   * four short forms.
   */
  private int variable(int position, int opcode, int firstShortForm) {
    int implied = byteAt(position) - firstShortForm;
    if (byteAt(position) == opcode) {
      return byteAt(position + 1);
    }
    return implied >= 0 && implied < 4 ? implied : -1;
  }

  private List<Step> steps(int attribute, Map<Integer, String> locals) {
    int start = attribute + 8;
    int length = bytes.getInt(attribute + 4);
    BitSet guarded = new BitSet();
    for (int handler = 0; handler < at(start + length); handler++) {
      int entry = start + length + 2 + 8 * handler;
      if (at(entry + 6) != 0) {
        guarded.set(at(entry), at(entry + 2));
      }
    }
    List<Step> steps = new ArrayList<>();
    for (int offset = 0; offset < length; offset += length(start, offset)) {
      int stored = variable(start + offset, ASTORE, ASTORE_0);
      if (stored >= 0) {
        locals.put(stored, steps.get(steps.size() - 1).result());
      }
      int loaded = variable(start + offset, ALOAD, ALOAD_0);
      if (loaded >= 0) {
        steps.add(new Step(Kind.READ_LOCAL, "", "", locals.getOrDefault(loaded, ""), false));
      } else if (byteAt(start + offset) != CHECKCAST) {
        steps.add(step(start + offset, guarded.get(offset)));
      }
    }
    return steps;
  }

  private Step step(int position, boolean guarded) {
    return switch (byteAt(position)) {
      case LDC -> constant(byteAt(position + 1));
      case LDC_W -> constant(at(position + 1));
      case GETSTATIC -> {
        // As int.class is compiled.
        Step field = member(Kind.TYPE, at(position + 1), guarded);
        yield field.name().equals("TYPE") && field.owner().startsWith("java.lang.")
            ? field
            : member(Kind.READ_STATIC, at(position + 1), guarded);
      }
      case PUTSTATIC -> member(Kind.WRITE_STATIC, at(position + 1), guarded);
      case GETFIELD -> member(Kind.READ_FIELD, at(position + 1), guarded);
      case PUTFIELD -> member(Kind.WRITE_FIELD, at(position + 1), guarded);
      case INVOKEVIRTUAL, INVOKEINTERFACE -> member(Kind.VIRTUAL_CALL, at(position + 1), guarded);
      case INVOKESPECIAL, INVOKESTATIC -> member(Kind.DIRECT_CALL, at(position + 1), guarded);
      case INVOKEDYNAMIC -> dynamicCall(bootstraps.get(at(constants[at(position + 1)] + 1)));
      default -> OTHER;
    };
  }

  private Step constant(int index) {
    return switch (byteAt(constants[index])) {
      case STRING -> new Step(Kind.TEXT, "", texts[at(constants[index] + 1)], "", false);
      case CLASS -> new Step(Kind.TYPE, className(index), "", "", false);
      default -> OTHER;
    };
  }

  /** The second argument of a lambda's bootstrap method is the method that implements it. */
  private Step dynamicCall(int bootstrap) {
    Step factory = member(Kind.CONCAT, at(constants[at(bootstrap)] + 2), false);
    if (factory.name().startsWith("makeConcat")) {
      return factory;
    }
    if (at(bootstrap + 2) < 3 || byteAt(constants[at(bootstrap + 6)]) != METHOD_HANDLE) {
      return OTHER;
    }
    return member(Kind.LAMBDA, at(constants[at(bootstrap + 6)] + 2), false);
  }

  private Step member(Kind kind, int index, boolean guarded) {
    int nameAndType = constants[at(constants[index] + 3)];
    return new Step(
        kind,
        className(at(constants[index] + 1)),
        texts[at(nameAndType + 1)],
        texts[at(nameAndType + 3)],
        guarded);
  }

  private String className(int index) {
    return texts[at(constants[index] + 1)].replace('/', '.');
  }

  /** The length of an instruction, with its operands. */
  private int length(int start, int offset) {
    int opcode = byteAt(start + offset);
    int aligned = 4 - offset % 4;
    int table = start + offset + aligned;
    return switch (opcode) {
      case TABLESWITCH ->
          aligned + 12 + 4 * (bytes.getInt(table + 8) - bytes.getInt(table + 4) + 1);
      case LOOKUPSWITCH -> aligned + 8 + 8 * bytes.getInt(table + 4);
      case WIDE -> byteAt(start + offset + 1) == IINC ? 6 : 4;
      case 16, LDC, 21, 22, 23, 24, 25, 54, 55, 56, 57, 58, 169, 188 -> 2;
      case 17, LDC_W, 20, IINC, 187, 189, CHECKCAST, 193, 198, 199 -> 3;
      case 197 -> 4;
      case INVOKEINTERFACE, INVOKEDYNAMIC, 200, 201 -> 5;
      // Jumps, and access to fields and methods.
      default ->
          (opcode >= 153 && opcode <= 168) || (opcode >= GETSTATIC && opcode <= INVOKESTATIC)
              ? 3
              : 1;
    };
  }

  private int byteAt(int position) {
    return Byte.toUnsignedInt(bytes.get(position));
  }

  private int at(int position) {
    return bytes.getChar(position);
  }

  private int next() {
    return bytes.getChar();
  }

  private void skip(int count) {
    bytes.position(bytes.position() + count);
  }
}
