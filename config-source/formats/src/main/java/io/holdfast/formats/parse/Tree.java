package io.holdfast.formats.parse;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import java.util.List;
import java.util.Optional;

/** A parsed YAML or JSON document, with aliases and merges resolved. */
public sealed interface Tree {
  /** The most levels of nesting. */
  int DEPTH_MAX = 100;

  /** What a node takes on the heap beside its text, about. */
  long NODE_BYTES = 150;

  Position position();

  /**
   * A string, number, boolean or binary value.
   *
   * @param quoted whether a YAML file marks it as a string, as in {@code "123456"}
   */
  record Scalar(Octets value, Position position, boolean quoted) implements Tree {
    public Scalar(Octets value, Position position) {
      this(value, position, false);
    }
  }

  /** {@code null}, {@code ~} or a missing value. */
  record Null(Position position) implements Tree {}

  /** A list. */
  record Sequence(List<Tree> elements, Position position) implements Tree {}

  /**
   * An entry of a mapping.
   *
   * @param nullName whether the name is {@code ~} or {@code null}; {@code name} is then empty
   */
  record Member(String name, boolean nullName, Tree value, Position position) {}

  /** Members with distinct names. */
  record Mapping(List<Member> members, Position position) implements Tree {
    public Optional<Tree> get(String name) {
      return members.stream().filter(one -> one.name().equals(name)).map(Member::value).findAny();
    }

    /** The member of this name, if it is a scalar. */
    public Optional<String> text(String name) {
      return get(name).filter(Scalar.class::isInstance).map(one -> ((Scalar) one).value.toString());
    }

    /** The member of this name, if it is a mapping. */
    public Optional<Mapping> mapping(String name) {
      return get(name).filter(Mapping.class::isInstance).map(Mapping.class::cast);
    }

    /** The member of this name, if it is a list. */
    public Optional<Sequence> sequence(String name) {
      return get(name).filter(Sequence.class::isInstance).map(Sequence.class::cast);
    }
  }
}
