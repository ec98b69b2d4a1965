package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.DataFiles;
import io.holdfast.server.ops.DamagedFilesGauge;
import jakarta.inject.Singleton;
import java.io.IOException;

/** The files that this process's member has set aside, for the metrics. */
@Singleton
class DamagedFiles implements DamagedFilesGauge.Source {
  @Override
  public long count() throws IOException {
    return DataFiles.of(ServerProcess.options()).damaged();
  }
}
