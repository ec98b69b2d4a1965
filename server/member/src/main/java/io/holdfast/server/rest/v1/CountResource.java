package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Counts the keys in a prefix and in each of its folders. It scans the key names, up to a limit,
 * because a count-only range request would include the internal keys that hold content types.
 */
@Path("/count")
@RequestScoped
public class CountResource {
  private static final int SCANNED_MAX = 20_000;
  private static final int PER_FOLDER_MAX = 5000;
  private static final int FOLDERS_MAX = 1000;

  /** The response: the key counts of a prefix and its subfolders. */
  @Schema(requiredProperties = {"prefix", "revision", "count", "more", "folders"})
  public record Counts(
      String prefix,
      long revision,
      @Schema(description = "The number of keys, at most 20,000.") int count,
      @Schema(description = "Whether there are more keys than were counted.") boolean more,
      @Schema(description = "Up to 1,000 subfolders.") List<FolderCount> folders) {}

  /** The key count of one subfolder. */
  public record FolderCount(
      String prefix,
      @Schema(description = "The number of keys, at most 5,000.") int count,
      @Schema(description = "Whether there are more keys than were counted.") boolean more) {}

  @Inject Exchange exchange;

  private final List<FolderCount> folders = new ArrayList<>();
  private ByteString lastFolder = ByteString.EMPTY;
  private int total;
  private long bytes;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "countKeys",
      summary = "Count the keys under a prefix and in each of its subfolders")
  public CompletionStage<Counts> count(
      @QueryParam("prefix") @DefaultValue("") @Parameter(description = "The key prefix.")
          String prefix) {
    PagedRange range = new PagedRange(exchange, prefix, 0, false);
    int start = ByteString.copyFromUtf8(prefix).size();
    return range
        .read(
            PagedRange.STEP_KEYS,
            pair -> KeyName.isCompanion(pair.getKey()) || take(pair, start, range))
        .thenApply(
            stopped -> {
              exchange.page().keep(bytes);
              boolean more = stopped || folders.stream().anyMatch(FolderCount::more);
              return new Counts(prefix, range.revision(), total, more, folders);
            });
  }

  private boolean take(KeyValue pair, int start, PagedRange range) {
    ByteString folder = FolderResource.folderOf(pair.getKey(), start);
    if (!folder.isEmpty() && folder.equals(lastFolder)) {
      FolderCount known = folders.remove(folders.size() - 1);
      if (known.count() == PER_FOLDER_MAX || total == SCANNED_MAX) {
        folders.add(new FolderCount(known.prefix(), known.count(), true));
        range.skipAll(folder);
        return true;
      }
      folders.add(new FolderCount(known.prefix(), known.count() + 1, false));
    } else if (total == SCANNED_MAX) {
      return false;
    } else if (!folder.isEmpty()) {
      if (folders.size() == FOLDERS_MAX || exchange.page().isFull(bytes)) {
        return false;
      }
      lastFolder = folder;
      folders.add(new FolderCount(folder.toStringUtf8(), 1, false));
      bytes += folder.size();
    }
    total++;
    return true;
  }
}
