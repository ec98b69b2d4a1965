package io.holdfast.runtimes;

import org.junit.jupiter.api.Tag;

/** Several modules and applications on Payara Server; run by {@code runtimes.sh payara}. */
@Tag("process")
class DeploymentsOnPayaraIT extends DeploymentCases {
  DeploymentsOnPayaraIT() {
    super(EnterpriseServer.PAYARA);
  }
}
