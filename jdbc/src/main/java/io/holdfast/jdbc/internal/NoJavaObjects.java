package io.holdfast.jdbc.internal;

import java.sql.SQLException;
import org.h2.api.JavaObjectSerializer;

/** Keeps the engine from making objects out of bytes, which may be anybody's. */
public final class NoJavaObjects implements JavaObjectSerializer {
  /** Made by the engine. */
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
