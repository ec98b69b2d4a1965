package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Operation;
import io.holdfast.driver.rollout.KeyChange;
import java.time.Duration;
import java.util.List;

/**
 * The schemas that the store checks writes against. A write that violates one fails with state
 * {@code 23514}. On etcd, every call fails with {@code 0A000}.
 *
 * <p>A target that ends with a slash is a prefix; any other is one key. A change needs write
 * permission on {@code holdfast/schemas/} followed by the target.
 */
public interface Schemas {
  /** What happens to a write that violates a schema. */
  enum Mode {
    /** The write is rejected. */
    ENFORCE,
    /** The write is applied, and the member logs a warning. */
    WARN,
    /** The write is not checked. */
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
   * A version of an application, described by the schema file that its build wrote and by how it
   * will be deployed.
   *
   * @param profiles the active profiles, of which later ones take precedence; empty to use those in
   *     the schema file
   * @param environment the names of the environment variables that the deployment sets
   */
  record Version(Bytes document, List<String> profiles, List<String> environment) {
    public Version {
      profiles = List.copyOf(profiles);
      environment = List.copyOf(environment);
    }
  }

  /**
   * The framework whose rules for property names and values (its dialect) an application follows,
   * as far as the store knows. Each component is {@code spring}, {@code smallrye} or empty.
   *
   * @param published the dialect according to its schema or a running instance
   * @param presumed the fallback if none is published: the dialect that a command such as {@code
   *     holdfast apply} has recorded in the store, or else one inferred from the application's
   *     property names
   */
  record ApplicationDialect(String published, String presumed) {}

  /**
   * Returns the dialect, Spring or SmallRye, of up to 1,000 applications, in the order given. A
   * target is an application's key prefix, such as {@code config/shop/}.
   */
  List<ApplicationDialect> dialects(List<String> targets);

  /**
   * Stores a JSON Schema, or the schema file that an application wrote. Idempotent.
   *
   * @return the violations by existing keys, which are left unchanged
   */
  List<SchemaFinding> set(String target, Bytes document);

  /**
   * Like {@link #set(String, Bytes)}, and also sets the enforcement mode of the target key or
   * prefix, in the same revision.
   */
  List<SchemaFinding> set(String target, Bytes document, Mode mode);

  /**
   * Registers the schema of an application's next version. It is enforced beside the current one,
   * until {@code ttl} has passed or that version has published its own. Idempotent.
   *
   * @return the violations by existing keys, which are left unchanged
   */
  List<SchemaFinding> setNext(String target, Version version, Duration ttl);

  /**
   * Checks whether a version of an application would start with the stored keys. Writes nothing,
   * and needs read permission on the keys of the application and its profiles.
   */
  Verdict check(String target, Version version);

  /** Sets the enforcement mode of all schemas for a key or prefix. Idempotent. */
  void setMode(String target, Mode mode);

  /** Returns the schemas that the user may see, newest first, without their documents. */
  List<Schema> list();

  /**
   * Returns the schemas for a key or prefix, newest first; those in effect include their documents.
   */
  List<Schema> get(String target);

  /**
   * Deletes the schemas and the enforcement mode for a key or prefix; returns whether there were
   * any.
   */
  boolean delete(String target);

  /** Deletes one schema of an application; returns whether it existed. */
  boolean delete(String target, String id);

  /**
   * Checks the stored keys against the schemas of all keys and prefixes that start with {@code
   * prefix}.
   */
  Verdict check(String prefix);

  /** Checks puts and deletes as one transaction, without applying them. */
  Verdict check(List<? extends Operation> changes);

  /**
   * Returns the effective properties of an application, with or without a schema.
   *
   * @param prefix the key prefix of its layers, such as {@code config/}
   * @param profiles later ones take precedence
   * @param reveal whether to include the values of secrets
   */
  ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal);

  /**
   * Returns the effective properties of an application. If it has neither a schema nor a running
   * instance, they are resolved by the rules of the framework that {@code dialect} names.
   *
   * @param dialect {@code spring} or {@code smallrye}
   */
  ApplicationProperties properties(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect);

  /**
   * Returns the effective properties of an application, for showing them to a user. Unless {@code
   * reveal} is true, the values of secrets are omitted. Here, values that are encrypted at rest
   * also count as secrets, unless that was disabled with the command {@code holdfast encryption
   * unmask}.
   */
  ApplicationProperties propertiesToShow(
      String prefix, String application, List<String> profiles, boolean reveal, String dialect);

  /**
   * Returns the effective properties of an application with references such as <code>${db.host}
   * </code> expanded, as far as the store has their values. A value that includes a secret is
   * itself a secret.
   *
   * @param toShow whether to mask like {@link #propertiesToShow}
   */
  ApplicationProperties expandedProperties(
      String prefix,
      String application,
      List<String> profiles,
      boolean reveal,
      String dialect,
      boolean toShow);

  /**
   * Returns the state of each property, such as applied or rejected, on the running instances that
   * have exactly these profiles.
   *
   * @param dialect {@code spring} or {@code smallrye}; empty to let the store decide
   */
  InstanceStates instanceStates(
      String prefix, String application, List<String> profiles, String dialect);

  /**
   * Returns how properties would change if the key changes were written in one revision. Writes
   * nothing, and ignores the conditions of the changes. The changes must fit in one request.
   */
  default Plan plan(List<KeyChange> changes, Plan.Options options) {
    return planSteps(List.of(changes), options);
  }

  /** Like {@link #plan}, for changes that are written in several revisions, in this order. */
  Plan planSteps(List<List<KeyChange>> steps, Plan.Options options);

  /**
   * Returns the layers (the key prefixes of applications and their profiles) under a prefix, such
   * as {@code config/orders,prod/}. Only layers with a key that the user may read are included.
   */
  List<String> layers(String prefix);
}
