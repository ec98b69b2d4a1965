package io.holdfast.jdbc.internal;

import java.sql.SQLException;
import org.h2.api.JavaObjectSerializer;

/** Prevents the SQL engine from deserializing Java objects from untrusted bytes. */
public final class NoJavaObjects implements JavaObjectSerializer {
  /** Called by the SQL engine. */
  public NoJavaObjects() {}

  @Override
  public byte[] serialize(Object object) throws SQLException {
    throw SqlFailures.notSupported("serialized Java objects are not supported");
  }

  @Override
  public Object deserialize(byte[] bytes) throws SQLException {
    throw SqlFailures.notSupported("serialized Java objects are not supported");
  }
}
