package io.holdfast.server.configuration.change.approval;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Present;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks a direct write against the approval rules where the key names alone do not decide. That is
 * the case for documents that may set protected properties, base values and shared values that a
 * protected profile may inherit, and range deletes in an application that has a rule. All branches
 * of a transaction are checked.
 */
public final class DocumentWrite {
  private static final Octets NO_TYPE = Octets.utf8("");
  private static final int QUICK_KEYS_MAX = 128;

  /**
   * The approval rules that cover a write, and the conditions under which that result stays valid.
   *
   * @param conditions the comparisons that hold while the documents that were compared are
   *     unchanged
   * @param overrides the precondition that the protected profiles' overrides are unchanged
   */
  public record Verdict(
      List<ApprovalRule> rules, List<Compare> conditions, Precondition overrides) {}

  /**
   * A put of a value, with the content type that the same transaction branch writes for it, if any.
   */
  private record TypedPut(Command.Put put, Optional<Octets> type) {}

  /** The possible effects of the write on one key. */
  private static final class Effects {
    final List<TypedPut> puts = new ArrayList<>();

    /**
     * The content types that the key may get from any branch of the transaction, starting with "no
     * type". Only three cases are distinguished: a document format such as YAML, text that is never
     * parsed, and no type.
     */
    final Set<Octets> types = new HashSet<>(Set.of(NO_TYPE));

    /** Whether the key may lose its value or its content type, now or when a lease ends. */
    boolean removed;

    /**
     * Whether a put reuses the stored value or content type ({@code ignoreValue}). Its result is
     * then unknown, because the key may change before the put is applied.
     */
    boolean opaque;
  }

  private final ApprovalRules rules;
  private final Map<Key, Effects> effects = new LinkedHashMap<>();
  private final List<KeyRange> deletedRanges = new ArrayList<>();

  /**
   * Prepares the check of one write against the approval rules. {@code branches} has one list of
   * puts and deletes for each branch (success or failure) of the transaction.
   */
  public DocumentWrite(ApprovalRules rules, List<List<Operation>> branches) {
    this.rules = rules;
    branches.forEach(this::add);
  }

  private void add(List<Operation> branch) {
    Map<Key, Command.Put> puts = new HashMap<>();
    for (Operation operation : branch) {
      if (operation instanceof Command.Put put) {
        puts.put(put.key(), put);
      }
    }
    for (Operation operation : branch) {
      if (operation instanceof Command.Put put) {
        effectsOn(put.key().bytes()).ifPresent(own -> add(own, put, puts));
      } else if (operation instanceof Command.DeleteRange delete) {
        KeyRange keys = delete.range();
        if (!keys.isSingle()) {
          if (rules.concerns(keys)) {
            deletedRanges.add(keys);
          }
        } else if (!puts.containsKey(ApprovalRules.ownerOf(keys.start()))) {
          effectsOn(keys.start()).ifPresent(own -> own.removed = true);
        }
      }
    }
  }

  private static void add(Effects own, Command.Put put, Map<Key, Command.Put> branch) {
    Key key = ApprovalRules.ownerOf(put.key().bytes());
    own.removed |= put.leaseId() != 0 || !branch.containsKey(key);
    own.opaque |= put.ignoreValue();
    if (key.equals(put.key())) {
      own.puts.add(
          new TypedPut(
              put,
              Optional.ofNullable(branch.get(Present.typeKey(key))).map(DocumentWrite::typeOf)));
    } else {
      own.types.add(typeOf(put));
    }
  }

  /**
   * Reduces the content type that a put writes to what matters here: a document syntax, verbatim
   * text, or none. A put that keeps the stored type counts as JSON, because that type may be a
   * document's.
   */
  private static Octets typeOf(Command.Put put) {
    String type =
        put.ignoreValue()
            ? Syntax.JSON.mediaType()
            : new String(put.value(), StandardCharsets.UTF_8);
    return Octets.utf8(
        StoredValue.isVerbatim(type)
            ? type
            : Syntax.ofType(type).map(Syntax::mediaType).orElse(""));
  }

  private Optional<Effects> effectsOn(byte[] written) {
    Key key = ApprovalRules.ownerOf(written);
    return rules.reachableFrom(key).isEmpty()
        ? Optional.empty()
        : Optional.of(effects.computeIfAbsent(key, any -> new Effects()));
  }

  /**
   * Whether the write certainly involves no document and no value that a protected profile
   * inherits, so that {@link #check} is not needed. It only makes a few lookups in the key index.
   */
  public boolean isPlain(RolloutReader reader) {
    return deletedRanges.isEmpty()
        && effects.size() <= QUICK_KEYS_MAX
        && effects.keySet().stream().noneMatch(rules::isInheritable)
        && effects.entrySet().stream()
            .allMatch(
                one ->
                    one.getValue().types.stream()
                            .allMatch(
                                type -> Coverage.document(one.getKey().toString(), type).isEmpty())
                        && reader.modRevision(Present.typeKey(one.getKey())) == 0);
  }

  /**
   * Finds the approval rules that cover the write, by parsing the affected documents before and
   * after it.
   *
   * @param temporary returns a layer's temporary changes; see {@link Coverage#despite}
   */
  public Verdict check(
      RolloutReader reader, Predicate<Key> readable, Function<String, List<Change>> temporary) {
    Coverage coverage = new Coverage(rules, reader, readable).despite(temporary);
    List<Compare> conditions = new ArrayList<>();
    effects.forEach(
        (key, own) -> {
          Optional<Value> before = coverage.storedDocument(key);
          List<Optional<Value>> outcomes = outcomes(own);
          coverage.add(
              key, before, outcomes, !own.opaque && (before.isEmpty() || readable.test(key)));
          boolean document =
              before.isPresent() || Coverage.document(key.toString(), NO_TYPE).isPresent();
          if (document && readable.test(key)) {
            conditions.add(Present.unchanged(key, reader.modRevision(key)));
          }
        });
    for (Key key : deletedKeys(reader)) {
      Optional<Value> before =
          rules.reachableFrom(key).isEmpty() ? Optional.empty() : coverage.storedDocument(key);
      coverage.add(key, before, List.of(Optional.empty()), readable.test(key));
    }
    return new Verdict(
        coverage.rules(),
        conditions,
        Precondition.unchanged(coverage.overridingLayers(), reader.revision()));
  }

  private Set<Key> deletedKeys(RolloutReader reader) {
    Set<Key> keys = new LinkedHashSet<>();
    deletedRanges.forEach(
        range -> reader.keys(range).forEach(pair -> keys.add(ApprovalRules.ownerOf(pair.key()))));
    return keys;
  }

  private static List<Optional<Value>> outcomes(Effects own) {
    List<Optional<Value>> outcomes = new ArrayList<>();
    if (own.removed) {
      outcomes.add(Optional.empty());
    }
    for (TypedPut one : own.puts) {
      Octets bytes = Octets.of(one.put.value());
      one.type
          .map(Set::of)
          .orElse(own.types)
          .forEach(type -> outcomes.add(Optional.of(new Value(bytes, type))));
    }
    return outcomes;
  }
}
