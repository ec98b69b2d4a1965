package io.holdfast.server.cli.certificate;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The scripts in a cluster's {@code admin} folder, which point a shell at the cluster. */
public final class AdminScripts {
  private AdminScripts() {}

  /**
   * Returns the texts of {@code env.sh} and {@code env.ps1}, by file name. They set the environment
   * variables with which the command line connects to the cluster as root.
   *
   * @param admin the directory with the CA certificate and the root password
   * @param endpoints the value for {@code HOLDFAST_ENDPOINTS}
   */
  public static Map<String, String> of(Path admin, String endpoints) {
    return Map.of(
        "env.sh",
        script(admin, endpoints, "export ", "'\\''"),
        "env.ps1",
        // Windows PowerShell reads UTF-8 only after a byte order mark.
        "\uFEFF" + script(admin, endpoints, "$env:", "''"));
  }

  private static String script(Path admin, String endpoints, String prefix, String escapedQuote) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("HOLDFAST_ENDPOINTS", endpoints);
    variables.put("HOLDFAST_CACERT", admin.resolve("ca.pem").toString());
    variables.put("HOLDFAST_USER", "root");
    variables.put("HOLDFAST_PASSWORD_FILE", admin.resolve("root-password").toString());
    StringBuilder script = new StringBuilder("# If you move this folder, correct the paths.\n");
    variables.forEach(
        (name, value) ->
            script.append(prefix + name + "='" + value.replace("'", escapedQuote) + "'\n"));
    return script.toString();
  }
}
