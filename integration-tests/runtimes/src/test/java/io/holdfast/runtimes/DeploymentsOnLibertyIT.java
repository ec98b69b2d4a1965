package io.holdfast.runtimes;

import org.junit.jupiter.api.Tag;

/** Several modules and applications on Open Liberty; run by {@code runtimes.sh liberty}. */
@Tag("process")
class DeploymentsOnLibertyIT extends DeploymentCases {
  DeploymentsOnLibertyIT() {
    super(EnterpriseServer.LIBERTY);
  }
}
