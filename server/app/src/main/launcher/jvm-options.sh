# shellcheck shell=sh disable=SC2034,SC2154
# The class path and JVM options of Holdfast, for the launcher and the image.
# Needs $app, $target, $launcher, $java_major and $java_version.

main=io.holdfast.server.app.Main
# A class cache is valid only for the same jars in the same order.
class_path="$app/quarkus/transformed-bytecode.jar:$app/quarkus/generated-bytecode.jar"
build_id=''
if [ -f "$launcher/package.sh" ]; then
  # An archive may have been unpacked over another release, whose jars and class caches are then still there.
  # shellcheck source=/dev/null
  . "$launcher/package.sh"
  for jar in $jars; do class_path="$class_path:$app/$jar"; done
else
  for jar in "$app"/app/*.jar "$app"/lib/boot/*.jar "$app"/lib/main/*.jar; do class_path="$class_path:$jar"; done
fi
build_suffix=${build_id:+.$build_id}

common_options="-XX:+UseSerialGC -Xlog:cds=off -Xlog:cds+dynamic=off -Xlog:class+path=off"
common_options="$common_options -Djava.util.logging.manager=org.jboss.logmanager.LogManager"
if [ "$java_major" -ge 24 ]; then
  # Netty uses native code and off-heap memory.
  common_options="$common_options --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  # Quarkus' worker threads clear their thread-locals by reflection.
  common_options="$common_options --add-opens=java.base/java.lang=ALL-UNNAMED"
fi
if [ "$java_major" -ge 25 ]; then
  archive_option=-XX:AOTCache archive_ending=$java_version$build_suffix.aot
  common_options="$common_options -Xlog:aot*=off"
  # Cached adapters are machine code for the CPU that created the cache, and can end in SIGILL on another one.
  common_options="$common_options -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"
  # Saves four bytes an object. A cache works only with the setting that it was created with.
  common_options="$common_options -XX:+UseCompactObjectHeaders"
  # For EagerCompilation.
  common_options="$common_options --add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED"
else
  archive_option=-XX:SharedArchiveFile archive_ending=$java_version$build_suffix.jsa
fi
expected_archive_option=-Dholdfast.class-cache

# The member resizes the young generation between 8 MiB under light load and 88 MiB under heavy load (ADR 50).
server_options="-Xms20m -XX:NewSize=8m -XX:MaxNewSize=88m -XX:NewRatio=2 -XX:-ShrinkHeapInSteps"
# By default, the JVM runs a full GC whenever the loaded classes have grown by two thirds. A member unloads hardly any.
server_options="$server_options -XX:MetaspaceSize=128m"
# Returns the memory that the JIT compilers have freed to the operating system. Outside Linux, the JVM would warn.
[ "$java_major" -lt 22 ] || [ ! -d /proc/self ] || server_options="$server_options -XX:TrimNativeHeapInterval=15000"
# Log entries and store pages survive only a few GCs. Larger survivor spaces halve the growth of the old generation.
server_options="$server_options -XX:SurvivorRatio=3 -XX:TargetSurvivorRatio=90"
server_options="$server_options -XX:MaxRAMPercentage=60 -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=45"
server_options="$server_options -XX:+ExitOnOutOfMemoryError"
# Ten times the default thresholds of the C2 compiler, which otherwise takes the CPU from requests after a start (ADR 58).
server_options="$server_options -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000"
server_options="$server_options -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"
# Between light requests Netty's pooled objects leave the CPU's caches, and new ones are cheaper.
server_options="$server_options -Dio.netty.recycler.maxCapacityPerThread=0"
# Netty's arenas each keep one chunk, even when idle: 2 MiB instead of 4, which still holds the largest request by default.
server_options="$server_options -Dio.netty.allocator.maxOrder=8"
# Diagnostic and experimental options, which a later Java may reject.
if [ "$java_major" -eq 25 ]; then
  # Leaves the read-only half of the AOT cache as it is in the file, so that it is shared and can be reclaimed.
  server_options="$server_options -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
  # Compiles the methods that the training run noted when their classes are ready, or else after 32 calls (ADR 58).
  server_options="$server_options -XX:+UnlockExperimentalVMOptions -XX:+AOTCompileEagerly -XX:Tier0InvokeNotifyFreqLog=5"
  # These methods are profiled only after 50,000 calls, and compiled by C2 after another 15,000.
  server_options="$server_options -XX:Tier4InvocationThreshold=15000"
  server_options="$server_options -XX:Tier4MinInvocationThreshold=1800 -XX:Tier4CompileThreshold=45000 -XX:Tier4BackEdgeThreshold=120000"
fi
# Only C2 uses the CPU's instructions for AES-GCM and SHA-256, which are up to 100 times faster, and a value of any size is a few
# calls. These methods are therefore compiled at once, whatever the thresholds are (ADR 58).
crypto_options=-XX:CompileCommand=quiet
for crypto_method in com.sun.crypto.provider.GaloisCounterMode::implGCMCrypt com.sun.crypto.provider.GHASH::update \
    com.sun.crypto.provider.CounterMode::crypt sun.security.provider.DigestBase::implCompressMultiBlock; do
  crypto_options="$crypto_options -XX:CompileCommand=CompileThresholdScaling,$crypto_method,0.0001"
done
server_options="$server_options $crypto_options"
# With pages of 4 KiB, page faults take half of a GC pause (ADR 50).
huge_pages_option=-XX:+UseTransparentHugePages

# A short command exits before JIT compilation pays off.
client_options="-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UsePerfData"
# Each saves about 10 ms: reflection without generated method handles, and a cache at the address that it was created for.
client_options="$client_options -Djdk.reflect.useNativeAccessorOnly=true -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
# With TLS, C2 is only for bulk data: a handshake stays below twenty times its thresholds, and it needs no profiles (ADR 58).
client_tls_options="-XX:TieredStopAtLevel=4 $crypto_options -XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=12000"
client_tls_options="$client_tls_options -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=800000"
for profiled in Calls VirtualCalls InlinedCalls Branches Checkcasts; do
  client_tls_options="$client_tls_options -XX:-C1Profile$profiled"
done
# Most commands run from one jar, which is created with the class caches (ADR 57). It has no JBoss Log Manager, and logs nothing.
client_jar=$target/client$build_suffix.jar
client_jar_options="-Djava.util.logging.manager=java.util.logging.LogManager -Djava.util.logging.config.file=/dev/null"
# It gets the modification time of the build that it was made from. An unpacked upgrade may have an earlier one.
client_jar_is_current() {
  [ -f "$client_jar" ] && [ ! "$client_jar" -nt "$app/quarkus-run.jar" ] && [ ! "$client_jar" -ot "$app/quarkus-run.jar" ]
}
