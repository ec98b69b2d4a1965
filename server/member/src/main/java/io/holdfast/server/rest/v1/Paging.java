package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.Problem;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.util.Base64;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The parameters of a listing that is read page by page, all pages at one revision. */
public record Paging(
    @QueryParam("prefix")
        @DefaultValue("")
        @Parameter(description = "Key prefix. Empty or omitted for all keys.")
        String prefix,
    @QueryParam("after")
        @Parameter(description = "Pagination cursor: the after field of the previous page.")
        String after,
    @QueryParam("revision")
        @Min(1)
        @Parameter(
            description =
                "Read at this revision. Pages after the first use the revision of the first.")
        long revision) {

  /** Returns the key that the {@code after} cursor encodes, if there is one. */
  Optional<ByteString> cursor() {
    try {
      Optional<ByteString> key =
          Optional.ofNullable(after)
              .filter(text -> !text.isEmpty())
              .map(Base64.getUrlDecoder()::decode)
              .map(ByteString::copyFrom);
      if (key.isPresent() && !key.get().toStringUtf8().startsWith(prefix)) {
        throw Problem.invalidParameter("after", "is a cursor for a different prefix");
      }
      return key;
    } catch (IllegalArgumentException malformed) {
      throw Problem.invalidParameter("after", "must be the \"after\" field of the previous page");
    }
  }

  static String cursorOf(ByteString key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key.toByteArray());
  }
}
