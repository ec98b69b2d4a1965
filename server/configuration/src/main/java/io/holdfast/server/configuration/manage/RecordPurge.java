package io.holdfast.server.configuration.manage;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.ApplicationRecords;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.mvcc.EarlierVersions;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.Requester;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Takes part in purging an application's history. It deletes the log of changes to the
 * application's list of shared layers and, if the application has no keys left, the record of its
 * creation. An application whose keys were deleted directly would otherwise keep these records.
 */
public record RecordPurge(KeyValueService store) implements ApplicationRecords {
  @Override
  public CompletionStage<Removal> remove(Caller caller, String application) {
    ApplicationKeys keys = ApplicationKeys.of(application);
    List<Compare> empty =
        keys.ownPrefixes().stream()
            .map(KeyRange::prefix)
            .map(own -> Compare.number(own, Compare.Target.CREATE, Compare.Relation.EQUAL, 0))
            .toList();
    Operation delete = new Command.DeleteRange(KeyRange.single(CreationRecord.keyOf(keys)), false);
    List<Operation> deletes =
        List.of(
            new Command.Txn(empty, List.of(delete), List.of()),
            new Command.DeleteRange(NamedLayers.changesOf(keys), false));
    return ApplicationStep.writing(store, List.of(), deletes)
        .run(Requester.of(caller).with(Set.of(Exemption.APPROVED)))
        .thenApply(done -> new Removal(0, List.of(), List.of()));
  }

  @Override
  public List<String> folders() {
    return List.of();
  }

  /**
   * Adds the keys whose old revisions a purge must also remove: the lists of shared layers, which
   * contain their authors' messages. The record of the application's creation is omitted, because
   * it has only profile names.
   */
  @Override
  public void findEarlierVersions(String application, EarlierVersions versions) {
    ApplicationKeys keys = ApplicationKeys.of(application);
    versions.include(NamedLayers.changesOf(keys));
    versions.include(KeyRange.prefix(NamedLayers.keyOf(keys).bytes()));
  }
}
