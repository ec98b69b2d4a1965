package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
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
 * Lists one level of the tree that the slashes in keys form. The contents of a folder are not read.
 */
@Path("/folders")
@RequestScoped
public class FolderResource {
  private static final int STEP_KEYS = 100;
  private static final int STEP_WITH_VALUES = 16;

  /** The response: the subfolders and keys directly under a prefix. */
  @Schema(requiredProperties = {"prefix", "revision", "folders", "keys"})
  public record Level(
      String prefix,
      long revision,
      @Schema(description = "The subfolders, as prefixes that end with a slash.")
          List<String> folders,
      List<Entry> keys,
      String after) {}

  @Inject Exchange exchange;

  private final List<String> folders = new ArrayList<>();
  private final List<Entry> keys = new ArrayList<>();
  private long bytes;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "listFolders",
      summary = "List the folders and keys directly under a prefix, with / as the separator")
  @Parameter(ref = Masks.HEADER)
  public CompletionStage<Level> list(
      @BeanParam Paging paging,
      @QueryParam("limit")
          @DefaultValue("1000")
          @Min(1)
          @Max(1000)
          @Parameter(description = "Maximum number of folders and keys per page.")
          int limit,
      @QueryParam("values") @DefaultValue("false") @Parameter(description = "Include values.")
          boolean values) {
    PagedRange range = new PagedRange(exchange, paging, values);
    int start = ByteString.copyFromUtf8(paging.prefix()).size();
    return range
        .read(
            values ? STEP_WITH_VALUES : STEP_KEYS,
            pair -> {
              if (KeyName.isCompanion(pair.getKey())) {
                return true;
              }
              if (folders.size() + keys.size() == limit || exchange.page().isFull(bytes)) {
                return false;
              }
              ByteString folder = folderOf(pair.getKey(), start);
              if (folder.isEmpty()) {
                keys.add(values ? Entry.of(pair).withValue(pair.getValue(), null) : Entry.of(pair));
                bytes += pair.getSerializedSize();
              } else {
                folders.add(folder.toStringUtf8());
                bytes += folder.size();
                range.skipAll(folder);
              }
              return true;
            })
        .thenCompose(
            more -> {
              exchange.page().keep(bytes);
              String after = more ? range.cursor() : null;
              return Masks.addTo(keys, exchange)
                  .thenApply(
                      done -> new Level(paging.prefix(), range.revision(), folders, keys, after));
            });
  }

  /**
   * Returns the subfolder that contains a key, below a prefix of {@code start} bytes. It is empty
   * if the key is directly under the prefix, or if the folder is not valid UTF-8 and so cannot be
   * named in a URL.
   */
  static ByteString folderOf(ByteString key, int start) {
    for (int i = start; i < key.size(); i++) {
      if (key.byteAt(i) == '/') {
        ByteString folder = key.substring(0, i + 1);
        return folder.isValidUtf8() ? folder : ByteString.EMPTY;
      }
    }
    return ByteString.EMPTY;
  }
}
