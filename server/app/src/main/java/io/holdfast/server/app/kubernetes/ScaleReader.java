package io.holdfast.server.app.kubernetes;

import io.holdfast.server.member.config.StatefulSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/** Reads a StatefulSet's {@code scale} subresource with the pod's service account. */
public final class ScaleReader implements StatefulSet.Scale {
  private final Path credentials;
  private final ApiServer api;

  /**
   * Reads nothing yet: a member with data starts even if Kubernetes cannot be asked.
   *
   * @param credentials the directory with {@code token}, {@code ca.crt} and {@code namespace}
   * @param environment the variables with the API server's address
   */
  public ScaleReader(Path credentials, Map<String, String> environment) {
    this.credentials = credentials;
    this.api = new ApiServer(credentials, environment);
  }

  @Override
  public int replicas(String statefulSet) throws IOException {
    try {
      Optional<String> scale =
          api.get(
              "/apis/apps/v1/namespaces/"
                  + api.word("namespace")
                  + "/statefulsets/"
                  + statefulSet
                  + "/scale");
      return scale.isPresent() ? replicasIn(scale.get()) : 0;
    } catch (IOException | JoseException e) {
      throw new IOException(
          "cannot read the replicas of StatefulSet "
              + statefulSet
              + " from the Kubernetes API ("
              + e.getMessage()
              + "): check that the pod can reach the API server, and that the service account in "
              + credentials
              + " may get statefulsets/scale",
          e);
    }
  }

  /** Kubernetes omits the field when it is zero. */
  private static int replicasIn(String json) throws IOException, JoseException {
    if (!(JsonUtil.parseJson(json).get("spec") instanceof Map<?, ?> spec)) {
      throw new IOException("the response has no spec");
    }
    return spec.get("replicas") instanceof Number replicas ? replicas.intValue() : 0;
  }
}
