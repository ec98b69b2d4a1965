package io.holdfast.server.configuration.check;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.KeyValueService;
import java.util.List;

/** Deletes the schemas and the declared secrets of a deleted application. */
public record SchemaDeletion(KeyValueService keys) implements ApplicationDeletion.Part {
  @Override
  public void addTo(ApplicationDeletion deletion) {
    ApplicationKeys application = deletion.application();
    String running = SchemaKey.prefixOf(application.target()) + "running/";
    deletion.foundInstances(deletion.keysUnder(List.of(running)).size());
    List<String> prefixes =
        application.ownPrefixes().stream().map(own -> SchemaKey.PREFIX + own).toList();
    int count = deletion.keysUnder(prefixes).size();
    if (count > 0) {
      deletion.add(
          ApplicationDeletion.Stage.SCHEMAS,
          "schemas and declared secrets in " + ApplicationDeletion.keys(count),
          ApplicationStep.deleting(keys, prefixes.stream().map(KeyRange::prefix).toList()));
    }
  }
}
