package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Operation;
import io.holdfast.driver.rollout.KeyChange;
import java.time.Duration;
import java.util.List;

/**
 * The schemas that the store checks writes against. A write that violates one fails with state
 * {@code 23514}. On etcd, and on an earlier release of Holdfast, every call fails with {@code
 * 0A000}.
 *
 * <p>A target that ends with a slash is a prefix; any other is one key. A change needs write
 * permission on {@code holdfast/schemas/} followed by the target.
 */
public interface Schemas {
  /** What happens to a write that violates a schema. */
  enum Mode {
    /** It is refused. */
    ENFORCE,
    /** It is applied, and the member logs a warning. */
    WARN,
    /** It is not checked. */
    OFF
  }

  /**
   * The result of a check.
   *
   * @param findings at most 1,000, the violations first
   * @param checked whether any schema applies
   */
  record Verdict(List<SchemaFinding> findings, boolean checked) {
    public Verdict {
      findings = List.copyOf(findings);
    }

    /** Returns whether there are no violations; warnings are allowed. */
    public boolean isValid() {
      return findings.stream().noneMatch(SchemaFinding::violation);
    }
  }

  /**
   * The schema file that the build of an application wrote, with what is known of its deployment.
   *
   * @param profiles later ones take precedence; empty for those in the file
   * @param environment the names of the environment variables that the deployment sets
   */
  record Version(Bytes document, List<String> profiles, List<String> environment) {
    public Version {
      profiles = List.copyOf(profiles);
      environment = List.copyOf(environment);
    }
  }

  /**
   * What the store knows of an application's dialect. Each is {@code spring}, {@code smallrye} or
   * empty.
   *
   * @param published from its schema or a running instance
   * @param presumed otherwise as it was recorded, or else from the names of its properties
   */
  record ApplicationDialect(String published, String presumed) {}

  /** Returns the dialects of up to 1,000 applications, in the order of their targets. */
  default List<ApplicationDialect> dialects(List<String> targets) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no dialects");
  }

  /**
   * Stores a JSON Schema, or the schema file that an application wrote. Idempotent.
   *
   * @return the violations by existing keys, which are left unchanged
   */
  List<SchemaFinding> set(String target, Bytes document);

  /** Like {@link #set(String, Bytes)}, and sets the target's mode in the same revision. */
  List<SchemaFinding> set(String target, Bytes document, Mode mode);

  /**
   * Registers the schema of an application's next version. It is enforced beside the current one,
   * until the time has passed or that version has published its own. Idempotent.
   *
   * @return the violations by existing keys, which are left unchanged
   */
  default List<SchemaFinding> setNext(String target, Version version, Duration ttl) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no versions");
  }

  /**
   * Checks whether a version of an application would start with the stored keys. Writes nothing,
   * and needs read permission on the layers of its profiles.
   */
  default Verdict check(String target, Version version) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no versions");
  }

  /** Sets the mode of all schemas of a target. Idempotent. */
  void setMode(String target, Mode mode);

  /** Returns the schemas that the user may see, newest first, without their documents. */
  List<Schema> list();

  /** Returns the schemas of a target, newest first; those in effect include their documents. */
  List<Schema> get(String target);

  /** Deletes the schemas and the mode of a target; returns whether there were any. */
  boolean delete(String target);

  /** Deletes one schema of an application; returns whether it existed. */
  boolean delete(String target, String id);

  /** Checks the stored keys against the schemas whose target starts with a prefix. */
  Verdict check(String prefix);

  /** Checks puts and deletes as one transaction, without applying them. */
  Verdict check(List<? extends Operation> changes);

  /**
   * The effective properties of an application, with or without a schema.
   *
   * @param prefix what its layers start with, such as {@code config/}
   * @param profiles later ones take precedence
   * @param reveal whether to include the values of secrets
   */
  ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal);

  /**
   * The same, with the rules for an application that has neither a schema nor a running instance.
   *
   * @param dialect {@code spring} or {@code smallrye}
   */
  default ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no dialects");
  }

  /**
   * The same for output to people: the values that are encrypted at rest are secrets too, unless
   * they have been unmasked.
   */
  default ApplicationProperties propertiesToShow(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect) {
    return properties(prefix, application, profiles, reveal, dialect);
  }

  /**
   * The same with references such as <code>${db.host}</code> expanded, as far as the store has
   * their values. A value that contains a secret is one too.
   *
   * @param toShow whether to mask like {@link #propertiesToShow}
   */
  default ApplicationProperties expandedProperties(
      String prefix,
      String application,
      List<String> profiles,
      boolean reveal,
      String dialect,
      boolean toShow) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation expands no values");
  }

  /**
   * Returns the state of each property on the running instances that have exactly these profiles.
   *
   * @param dialect {@code spring} or {@code smallrye}; empty to let the store decide
   */
  default InstanceStates instanceStates(
      String prefix, String application, List<String> profiles, String dialect) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no instances");
  }

  /**
   * Returns the properties that changes would change if they were written in one revision. Writes
   * nothing, and ignores their conditions. They must fit in one request.
   */
  default Plan plan(List<KeyChange> changes, Plan.Options options) {
    return planSteps(List.of(changes), options);
  }

  /** Like {@link #plan}, for changes that are written in several revisions, in this order. */
  default Plan planSteps(List<List<KeyChange>> steps, Plan.Options options) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation has no plans");
  }

  /**
   * Returns the layers under a prefix that have a key which the user may read, such as {@code
   * config/orders,prod/}.
   */
  default List<String> layers(String prefix) {
    throw new HoldfastException(ErrorState.NOT_SUPPORTED, "this implementation lists no layers");
  }
}
