package io.holdfast.server.cli.access;

/** What keeps a command from being served by a member, and how to mend it. */
enum Obstacle {
  UNKNOWN_HOST(
      "unknown host", "Check the spelling of --endpoints and this machine's DNS configuration."),
  CONNECTION_REFUSED(
      "connection refused",
      "Check that a member is running there. Start one with holdfast server, or"
          + " specify another with --endpoints."),
  NO_ANSWER(
      "timed out",
      "Check that the host is up and that no firewall blocks the port, or increase"
          + " --dial-timeout and --command-timeout."),
  NO_SOCKET(
      "no such socket", "Check that a member is running with this socket in --listen-client-urls."),
  TLS_EXPECTED(
      "the member requires TLS, but the client used plain text",
      "Use https:// in the endpoint, and specify the CA certificate with --cacert FILE."),
  PLAIN_TEXT_EXPECTED(
      "the member does not use TLS, but the client did",
      "Use http:// in the endpoint, or remove --cacert and --cert and their"
          + " environment variables."),
  UNKNOWN_AUTHORITY(
      "its certificate is signed by an untrusted CA",
      "Specify the CA certificate with --cacert FILE."),
  WRONG_NAME(
      "its certificate does not match the host name",
      "Use a name or address that is in the certificate, or reissue the certificate"
          + " with this one."),
  EXPIRED(
      "its certificate has expired, or is not valid yet",
      "Renew the member's certificate; if it is new, check this machine's clock."),
  CERTIFICATE_DEMANDED(
      "the member requires a client certificate", "Specify one with --cert FILE and --key FILE."),
  CERTIFICATE_REFUSED(
      "the member rejected the client certificate in --cert",
      "The certificate must be valid and signed by a CA in the member's --trusted-ca-file."),
  NO_COMMON_TLS(
      "no TLS version or cipher suite in common with the member",
      "Compare the member's --tls-min-version and --cipher-suites with what this"
          + " JVM supports."),
  NO_STORE(
      "the endpoint does not serve the etcd API",
      "Use the client port (2379 by default), not the peer or metrics port."),
  FULL(
      "too many connections for the member's heap",
      "Close idle clients, or give the members more memory. The server log names the limit."),
  NO_LEADER(
      "the cluster has no leader",
      "A quorum of members must be running and able to reach each other; see"
          + " /readyz?verbose. To read without a quorum, use get --serializable."),
  LEARNER(
      "this member is a learner, which rejects most requests",
      "Add a voting member to --endpoints.");

  private final String what;
  private final String remedy;

  Obstacle(String what, String remedy) {
    this.what = what;
    this.remedy = remedy;
  }

  /** Whether the member was reached, and does not let this client in. */
  boolean isRefusal() {
    return this == CERTIFICATE_DEMANDED || this == CERTIFICATE_REFUSED;
  }

  String what() {
    return what;
  }

  /** Does not ask for an option that was given. */
  String remedy(Access access) {
    if (access.authority().isPresent() && this == UNKNOWN_AUTHORITY) {
      return access.authority().get()
          + " does not contain the CA that signed the member's --cert-file."
          + " Pass that CA's certificate to --cacert.";
    }
    if (access.authority().isPresent() && this == TLS_EXPECTED) {
      return "Use https:// in the endpoint.";
    }
    return remedy;
  }
}
