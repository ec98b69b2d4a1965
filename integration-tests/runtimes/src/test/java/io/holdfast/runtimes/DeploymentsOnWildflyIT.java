package io.holdfast.runtimes;

import org.junit.jupiter.api.Tag;

/** Several modules and applications on WildFly; run by {@code runtimes.sh wildfly}. */
@Tag("process")
class DeploymentsOnWildflyIT extends DeploymentCases {
  DeploymentsOnWildflyIT() {
    super(EnterpriseServer.WILDFLY);
  }
}
