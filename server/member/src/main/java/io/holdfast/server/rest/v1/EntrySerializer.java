package io.holdfast.server.rest.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;

/**
 * Writes the plain entries of a long list without reflection. The text is the same as Jackson's,
 * which still writes the entries that have further fields.
 */
final class EntrySerializer extends JsonSerializer<Entry> {
  private static final SerializableString KEY = new SerializedString("key");
  private static final SerializableString MOD_REVISION = new SerializedString("modRevision");
  private static final SerializableString CREATE_REVISION = new SerializedString("createRevision");
  private static final SerializableString VERSION = new SerializedString("version");
  private static final SerializableString LEASE = new SerializedString("lease");
  private static final SerializableString VALUE = new SerializedString("value");
  private static final SerializableString CONTENT_TYPE = new SerializedString("contentType");

  @Override
  public void serialize(Entry entry, JsonGenerator json, SerializerProvider provider)
      throws IOException {
    if (!isPlain(entry)) {
      provider.defaultSerializeValue(entry, json);
      return;
    }
    json.writeStartObject();
    write(KEY, entry.name().key(), json, provider);
    write(MOD_REVISION, entry.modRevision(), json, provider);
    write(CREATE_REVISION, entry.createRevision(), json, provider);
    write(VERSION, entry.version(), json, provider);
    write(LEASE, entry.lease(), json, provider);
    write(VALUE, entry.content() == null ? null : entry.content().value(), json, provider);
    write(CONTENT_TYPE, entry.contentType(), json, provider);
    json.writeEndObject();
  }

  private static boolean isPlain(Entry entry) {
    Entry.Value content = entry.content();
    return entry.name() != null
        && entry.name().keyBase64() == null
        && (content == null || (content.valueBase64() == null && content.mask() == null))
        && entry.deleted() == null
        && entry.author() == null;
  }

  private static void write(
      SerializableString name, Object value, JsonGenerator json, SerializerProvider provider)
      throws IOException {
    if (value != null) {
      json.writeFieldName(name);
      provider.defaultSerializeValue(value, json);
    }
  }
}
