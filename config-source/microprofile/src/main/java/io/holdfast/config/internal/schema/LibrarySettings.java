package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.holdfast.formats.schema.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Describes the properties that a runtime or a framework declares, for the schema. Only their types
 * are checked. None is marked as required, because the runtime may supply a value itself.
 */
final class LibrarySettings {
  private LibrarySettings() {}

  /**
   * Returns the settings that libraries declare in injection points, mappings and Helidon's
   * metadata, except those that are already in {@code known}.
   */
  static Collection<Setting> of(
      Application application, RuntimeMappings runtime, RuntimeSchema known, Unchecked unchecked) {
    List<Declaration> all =
        new ArrayList<>(Declarations.of(application, application.ofLibraries()));
    Declarations.of(application, application.usages()).stream()
        .filter(one -> runtime.isSetting(one.name()))
        .forEach(all::add);
    if (application.implementation() == Implementation.HELIDON) {
      all.addAll(HelidonMetadata.read(application.config(), unchecked));
    }
    // Sort, so that all instances of the application publish the same schema if several libraries
    // declare the same property.
    all.sort(
        Comparator.comparing(
            (Declaration one) -> one.declared().getTypeName() + one.place().flags()));
    Map<String, Setting> settings = new TreeMap<>();
    for (Declaration one : all) {
      String name = one.name();
      if (!name.isEmpty()
          && !RuntimeSettings.isReadBeforeStore(name)
          && known.find(name).isEmpty()) {
        boolean restart = one.is(Flag.RESTART_REQUIRED) || RuntimeSettings.isReserved(name);
        settings.merge(
            name,
            setting(one, conversion(one, application), restart, unchecked),
            LibrarySettings::stricter);
      }
    }
    return settings.values();
  }

  /**
   * Returns how the store must parse a library's setting to check its value. On runtimes without a
   * recent SmallRye Config, two kinds are left unchecked: lists, and on Payara also characters and
   * optional numbers, which may be blank. A {@link Setting} cannot describe how those runtimes
   * parse them.
   */
  private static Conversion conversion(Declaration declared, Application application) {
    Conversion found = Conversion.of(declared, application.config());
    if (application.smallRye()) {
      return found;
    }
    boolean mayBeBlank =
        application.implementation() == Implementation.PAYARA
            && (declared.isOptionalNumber() || declared.element() == Character.class);
    return found.list() || mayBeBlank
        ? Conversion.unknown(declared, "the store does not know how this runtime reads it")
        : new Conversion(found.type(), false, true, found.constants(), found.whyUnchecked());
  }

  static Setting setting(
      Declaration declared, Conversion conversion, boolean restartRequired, Unchecked unchecked) {

    String name = declared.name();
    conversion.whyUnchecked().ifPresent(reason -> unchecked.add("the value of", name, reason));
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    if (conversion.list()) {
      traits.add(Trait.LIST);
    }
    // Also allow an empty value for a map entry (a name that ends with *), because some releases of
    // SmallRye Config skip such an entry.
    if (declared.isOptional() || conversion.acceptsEmpty() || name.endsWith("*")) {
      traits.add(Trait.MAY_BE_EMPTY);
    }
    if (restartRequired) {
      traits.add(Trait.RESTART_REQUIRED);
    }
    // Do not check the value of an array setting: it is read as one comma-separated value, which a
    // Setting cannot describe.
    boolean array = conversion.list() && !declared.is(Flag.LIST);
    return Setting.of(
        name, array ? ValueType.UNCHECKED : conversion.type(), traits, conversion.constants(), 0);
  }

  /**
   * Chooses between two declarations of the same property, preferring one that can reject a value.
   * Both apply at run time, so a value that either rejects is invalid.
   */
  static Setting stricter(Setting one, Setting other) {
    return one.canRefuse() ? one : other;
  }
}
