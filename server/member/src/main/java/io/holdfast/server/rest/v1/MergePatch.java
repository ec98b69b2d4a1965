package io.holdfast.server.rest.v1;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.google.protobuf.ByteString;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.JsonPlace;
import io.holdfast.server.rest.http.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A JSON merge patch (RFC 7396) read as steps on a tree of keys: members of an object are keys
 * below the object's own, parted by slashes.
 *
 * <p>The tree has no empty objects: an object without members leaves nothing behind, and a member
 * that is null takes the key and everything below it away. Strings are stored as their text, other
 * leaves as their JSON.
 */
final class MergePatch {
  private static final int DEPTH_MAX = 64;
  private static final JsonFactory STRICT =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  /** One step; whatever was at the key in the other form makes way. */
  sealed interface Step {
    KeyName key();

    /** The key becomes a leaf; what was below it goes. */
    record Leaf(KeyName key, ByteString value, String type) implements Step {}

    /** The key becomes an object: a leaf that was there goes, what is below stays. */
    record Branch(KeyName key) implements Step {}

    /** The key goes, and everything below it. */
    record Removal(KeyName key) implements Step {}
  }

  private final String text;
  private final JsonParser parser;
  private final List<Step> steps = new ArrayList<>();

  private MergePatch(String text, JsonParser parser) {
    this.text = text;
    this.parser = parser;
  }

  /**
   * @param root the part of all keys before the first name, without a slash; a key of exactly this
   *     name is left alone; empty for the whole store
   * @throws Problem 400 when the text is no JSON, 422 when it is no object or has names that cannot
   *     be part of keys
   */
  static List<Step> read(String text, String root) {
    try (JsonParser parser = STRICT.createParser(text)) {
      return read(new MergePatch(text, parser), root);
    } catch (IOException e) {
      throw new UncheckedIOException("a text in memory cannot be read", e);
    }
  }

  private static List<Step> read(MergePatch patch, String root) throws IOException {
    try {
      if (patch.parser.nextToken() != JsonToken.START_OBJECT) {
        throw unusable("The patch must be a JSON object whose fields are the keys to change.");
      }
      patch.object(root);
      if (patch.parser.nextToken() != null) {
        throw Problem.badRequest("invalid-json", "Unexpected content after the end of the patch.");
      }
      return patch.steps;
    } catch (StreamConstraintsException tooDeep) {
      throw Problem.badRequest(
          "invalid-json", "The patch is nested more than " + DEPTH_MAX + " levels deep.");
    } catch (JsonProcessingException malformed) {
      // Jackson finds an unpaired surrogate in a name itself, and has no exception type for it.
      throw malformed.getOriginalMessage().contains(" surrogate ")
          ? unpairedSurrogate()
          : Problem.badRequest("invalid-json", JsonPlace.malformed(patch.parser));
    }
  }

  private void object(String path) throws IOException {
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      checkText(name);
      if (name.isEmpty() || name.indexOf('/') >= 0 || name.indexOf('\0') >= 0) {
        throw unusable(
            "Field names become key segments: they must not be empty or contain a slash or NUL.");
      }
      member(path.isEmpty() ? name : path + "/" + name);
    }
  }

  private void member(String path) throws IOException {
    switch (parser.nextToken()) {
      case START_OBJECT -> {
        steps.add(new Step.Branch(KeyName.of(path)));
        object(path);
      }
      case VALUE_NULL -> steps.add(new Step.Removal(KeyName.of(path)));
      case VALUE_STRING -> leaf(path, parser.getText(), ContentTypes.TEXT);
      case START_ARRAY -> leaf(path, rest(), ContentTypes.JSON);
      default -> leaf(path, parser.getText(), ContentTypes.TEXT);
    }
  }

  /** The value under way, as it was written. */
  private String rest() throws IOException {
    int start = (int) parser.currentTokenLocation().getCharOffset();
    parser.skipChildren();
    return text.substring(start, (int) parser.currentLocation().getCharOffset());
  }

  private void leaf(String path, String value, String type) {
    checkText(value);
    steps.add(new Step.Leaf(KeyName.of(path), ByteString.copyFromUtf8(value), type));
  }

  /** JSON can name half a character, which would be stored as a question mark. */
  private static void checkText(String text) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw unpairedSurrogate();
    }
  }

  private static Problem unpairedSurrogate() {
    return Problem.badRequest("invalid-text", "A string contains an unpaired surrogate.");
  }

  private static Problem unusable(String detail) {
    return new Problem(422, "unusable-patch", "The patch cannot be mapped to keys", detail);
  }
}
