package io.holdfast.server.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.holdfast.api.holdfastpb.FiringAlert;
import io.holdfast.api.holdfastpb.JoinRequest;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keys, or the names of users, roles and members, that a request refers to, for the audit log.
 * Only the fields listed here are read, so no value or password can reach that log.
 */
final class RequestSubject {
  private static final Set<String> NAMES =
      Set.of("user", "role", "included", "ID", "peerURLs", "targetID", "alarm", "action");
  private static final int PARTS_MAX = 100;

  private final List<KeyRange> keys = new ArrayList<>();
  private final List<String> names = new ArrayList<>();

  private RequestSubject() {}

  static RequestSubject of(Object request) {
    RequestSubject subject = new RequestSubject();
    if (request instanceof Message message) {
      subject.look(message);
    }
    return subject;
  }

  List<KeyRange> keys() {
    return keys;
  }

  List<String> names() {
    return names;
  }

  private void look(Message message) {
    if (message instanceof FiringAlert || message instanceof JoinRequest) {
      // Record nothing from these two message types in the audit log. Their name fields are free
      // text, which the store encrypts at rest along with the application's values.
      return;
    }
    ByteString key = null;
    ByteString end = ByteString.EMPTY;
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      String name = field.getKey().getName();
      if (name.equals("key")) {
        key = (ByteString) field.getValue();
      } else if (name.equals("range_end")) {
        end = (ByteString) field.getValue();
      } else if (name.equals("name") || NAMES.contains(name)) {
        names.add(text(field.getValue()));
      } else if (field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        lookInside(field.getValue());
      }
    }
    if (key != null && keys.size() < PARTS_MAX) {
      keys.add(KeyRange.of(key.toByteArray(), end.toByteArray()));
    }
  }

  private void lookInside(Object value) {
    if (value instanceof Message one) {
      look(one);
    } else if (value instanceof List<?> list) {
      list.stream().limit(PARTS_MAX).forEach(this::lookInside);
    }
  }

  private static String text(Object value) {
    if (value instanceof ByteString bytes) {
      return bytes.toStringUtf8();
    }
    return value instanceof Long id ? Long.toHexString(id) : value.toString();
  }
}
