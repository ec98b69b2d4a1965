package io.holdfast.server.ops;

import io.holdfast.server.admission.Admission;
import io.holdfast.server.admission.Door;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.logging.DurationHistogram;
import io.holdfast.server.service.DutyCounters;
import io.holdfast.server.service.PromotionCounters;
import io.holdfast.server.transport.PeerFigures;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Builds the list of metrics of one scrape. */
public final class MetricFamilies {
  private static final List<String> TO = List.of("To");
  private static final List<String> LOCAL_AND_REMOTE = List.of("Local", "Remote");

  private static final List<String> METHOD = List.of("grpc_method", "grpc_service", "grpc_type");
  private static final List<String> METHOD_AND_CODE =
      List.of("grpc_code", "grpc_method", "grpc_service", "grpc_type");

  private final List<MetricFamilySamples> families = new ArrayList<>(64);

  /** A family that knows its labels even while it has no samples. The manual lists them. */
  static final class Labeled extends MetricFamilySamples {
    final List<String> labels;

    private Labeled(
        String name, Collector.Type type, String help, List<String> labels, List<Sample> samples) {
      super(name, type, help, samples);
      this.labels = labels;
    }
  }

  public List<MetricFamilySamples> list() {
    return families;
  }

  public void gauge(String name, String help, double value) {
    families.add(one(name, Collector.Type.GAUGE, help, value));
  }

  public void gauge(String name, String help, long value) {
    gauge(name, help, (double) value);
  }

  public void gauge(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  /**
   * @param name ends with {@code _total}
   */
  public void counter(String name, String help, double value) {
    families.add(one(name, Collector.Type.COUNTER, help, value));
  }

  public void counter(String name, String help, long value) {
    counter(name, help, (double) value);
  }

  /** A counter whose name does not end as those of counters do. */
  void oddCounter(String name, String help, long value) {
    families.add(one(name, Collector.Type.UNKNOWN, help, (double) value));
  }

  /** A gauge of the value 1 that carries a text as its label. */
  void info(String name, String help, String label, String text) {
    Sample sample = new Sample(name, List.of(label), List.of(text), 1);
    families.add(new Labeled(name, Collector.Type.GAUGE, help, List.of(label), List.of(sample)));
  }

  /** Starts metrics that have one sample for each item, under one label. */
  public <T> Rows<T> by(String label, Collection<T> items, Function<T, String> labelValue) {
    return new Rows<>(items, List.of(label), item -> List.of(labelValue.apply(item)));
  }

  /** The same under several labels. */
  public <T> Rows<T> by(
      List<String> labels, Collection<T> items, Function<T, List<String>> labelValues) {
    return new Rows<>(items, labels, labelValues);
  }

  /** Adds metrics with one sample for each item. */
  public final class Rows<T> {
    private final Collection<T> items;
    private final List<String> labels;
    private final Function<T, List<String>> labelValues;

    private Rows(Collection<T> items, List<String> labels, Function<T, List<String>> labelValues) {
      this.items = items;
      this.labels = labels;
      this.labelValues = labelValues;
    }

    public void gauge(String name, String help, ToDoubleFunction<T> value) {
      add(name, Collector.Type.GAUGE, help, value);
    }

    public void counter(String name, String help, ToDoubleFunction<T> value) {
      add(name, Collector.Type.COUNTER, help, value);
    }

    private void add(String name, Collector.Type type, String help, ToDoubleFunction<T> value) {
      List<Sample> samples = new ArrayList<>();
      for (T item : items) {
        samples.add(new Sample(name, labels, labelValues.apply(item), value.applyAsDouble(item)));
      }
      families.add(new Labeled(name, type, help, labels, samples));
    }
  }

  /** Of learners, under etcd's names. */
  void promotions(PromotionCounters promotions) {
    oddCounter(
        "etcd_server_learner_promote_successes",
        "Total number of successful learner promotions while this member was leader.",
        promotions.successes());
    by("Reason", promotions.failuresByReason().entrySet(), Map.Entry::getKey)
        .add(
            "etcd_server_learner_promote_failures",
            Collector.Type.UNKNOWN,
            "Total number of failed learner promotions while this member was leader.",
            Map.Entry::getValue);
  }

  /** One for each standing alarm. */
  void alarms(List<Alarm> alarms) {
    List<String> labels = List.of("server_id", "alarm_type");
    Function<Alarm, List<String>> values =
        alarm -> List.of(Long.toHexString(alarm.memberId()), alarm.type().wireName());
    new Rows<>(alarms, labels, values)
        .gauge("etcd_debugging_server_alarms", "Active alarms.", alarm -> 1);
  }

  void histogram(String name, String help, DurationHistogram histogram) {
    histogram(
        name,
        help,
        histogram.boundsSeconds(),
        histogram.cumulativeCounts(),
        histogram.sumSeconds());
  }

  /** The same in milliseconds, as etcd's older metrics are. */
  void histogramOfMillis(String name, String help, DurationHistogram histogram) {
    double[] bounds =
        Arrays.stream(histogram.boundsSeconds()).map(MetricFamilies::millis).toArray();
    histogram(name, help, bounds, histogram.cumulativeCounts(), millis(histogram.sumSeconds()));
  }

  private static double millis(double seconds) {
    return seconds * 1000;
  }

  /** How long commands of the log took, by operation and outcome. */
  void executions(Map<WorkTimings.Execution, DurationHistogram> executions) {
    String name = "etcd_server_apply_duration_seconds";
    List<String> labels = List.of("version", "op", "success");
    List<Sample> samples = new ArrayList<>();
    executions.forEach(
        (execution, histogram) -> {
          List<String> values =
              List.of("v3", execution.operation(), Boolean.toString(execution.accepted()));
          samples.addAll(samples(name, labels, values, histogram));
        });
    families.add(
        new Labeled(
            name,
            Collector.Type.HISTOGRAM,
            "Time to apply Raft log entries, in seconds.",
            labels,
            samples));
  }

  /** How long requests took, by type and outcome. */
  void requests(Map<WorkTimings.Execution, DurationHistogram> requests) {
    String name = "etcd_server_request_duration_seconds";
    List<String> labels = List.of("type", "success");
    List<Sample> samples = new ArrayList<>();
    requests.forEach(
        (request, histogram) -> {
          List<String> values = List.of(request.operation(), Boolean.toString(request.accepted()));
          samples.addAll(samples(name, labels, values, histogram));
        });
    families.add(
        new Labeled(
            name,
            Collector.Type.HISTOGRAM,
            "Request latency by type, in seconds.",
            labels,
            samples));
  }

  /** How long reading ranges from the store took, by outcome. */
  void ranges(DurationHistogram succeeded, DurationHistogram failed) {
    String name = "etcd_server_range_duration_seconds";
    List<String> labels = List.of("success");
    List<Sample> samples = new ArrayList<>(samples(name, labels, List.of("true"), succeeded));
    samples.addAll(samples(name, labels, List.of("false"), failed));
    families.add(
        new Labeled(
            name,
            Collector.Type.HISTOGRAM,
            "Latency of range reads from the store, in seconds.",
            labels,
            samples));
  }

  private static List<Sample> samples(
      String name, List<String> labels, List<String> values, DurationHistogram histogram) {
    List<Sample> samples = new ArrayList<>();
    double[] bounds = histogram.boundsSeconds();
    long[] counts = histogram.cumulativeCounts();
    for (int i = 0; i < counts.length; i++) {
      samples.add(
          new Sample(name + "_bucket", with(labels, "le"), with(values, le(bounds[i])), counts[i]));
    }
    samples.add(new Sample(name + "_count", labels, values, counts[counts.length - 1]));
    samples.add(new Sample(name + "_sum", labels, values, histogram.sumSeconds()));
    return samples;
  }

  private static List<String> with(List<String> list, String last) {
    List<String> longer = new ArrayList<>(list);
    longer.add(last);
    return longer;
  }

  private static String le(double bound) {
    return Double.isInfinite(bound) ? "+Inf" : Double.toString(bound);
  }

  /**
   * @param bounds of the buckets, ascending; the last one is infinite
   * @param counts how many values are not above each bound
   */
  void histogram(String name, String help, double[] bounds, long[] counts, double sum) {
    List<Sample> samples = new ArrayList<>(counts.length + 2);
    for (int i = 0; i < counts.length; i++) {
      samples.add(new Sample(name + "_bucket", List.of("le"), List.of(le(bounds[i])), counts[i]));
    }
    samples.add(new Sample(name + "_count", List.of(), List.of(), counts[counts.length - 1]));
    samples.add(new Sample(name + "_sum", List.of(), List.of(), sum));
    families.add(new MetricFamilySamples(name, Collector.Type.HISTOGRAM, help, samples));
  }

  /** Traffic with the other members, under etcd's labels. */
  void peers(long memberId, List<PeerFigures> peers) {
    Function<PeerFigures, String> id = peer -> Long.toHexString(peer.peerId());
    Rows<PeerFigures> links =
        new Rows<>(
            peers, LOCAL_AND_REMOTE, peer -> List.of(Long.toHexString(memberId), id.apply(peer)));
    Rows<PeerFigures> to = by("To", peers, id);
    Rows<PeerFigures> from = by("From", peers, id);
    links.gauge("etcd_network_known_peers", "The peers known to this member.", peer -> 1);
    links.gauge(
        "etcd_network_active_peers",
        "Whether the connection to a peer is up (1) or not (0).",
        peer -> peer.connected() ? 1 : 0);
    links.counter(
        "etcd_network_disconnected_peers_total",
        "Total number of lost connections to a peer.",
        PeerFigures::disconnections);
    to.counter(
        "etcd_network_peer_sent_bytes_total",
        "Total number of bytes sent to peers.",
        PeerFigures::sentBytes);
    from.counter(
        "etcd_network_peer_received_bytes_total",
        "Total number of bytes received from peers.",
        PeerFigures::receivedBytes);
    to.counter(
        "etcd_network_peer_sent_failures_total",
        "Total number of messages that could not be sent to peers.",
        PeerFigures::sendFailures);
    roundTrips(peers);
  }

  private void roundTrips(List<PeerFigures> peers) {
    List<Sample> trips = new ArrayList<>();
    String tripName = "etcd_network_peer_round_trip_time_seconds";
    for (PeerFigures peer : peers) {
      List<String> id = List.of(Long.toHexString(peer.peerId()));
      long[] counts = peer.roundTripCounts();
      for (int i = 0; i < counts.length; i++) {
        String le = le(peer.roundTripBoundsSeconds()[i]);
        trips.add(
            new Sample(
                tripName + "_bucket", List.of("To", "le"), List.of(id.get(0), le), counts[i]));
      }
      trips.add(new Sample(tripName + "_count", TO, id, counts[counts.length - 1]));
      trips.add(new Sample(tripName + "_sum", TO, id, peer.roundTripSumSeconds()));
    }
    families.add(
        new Labeled(
            tripName,
            Collector.Type.HISTOGRAM,
            "Round-trip time to a peer, in seconds.",
            TO,
            trips));
  }

  /** By the kind of port. */
  void refusedConnections(Admission admission) {
    by("port", List.of(Door.values()), Door::wireName)
        .counter(
            "holdfast_connections_refused_total",
            "Total number of connections refused for lack of file descriptors or heap.",
            admission::refusedTotal);
  }

  /** By what the member does. */
  void duties(List<DutyCounters> duties) {
    Rows<DutyCounters> rows = by("duty", duties, DutyCounters::name);
    rows.counter(
        "holdfast_duty_turns_total",
        "Total number of runs of each background task.",
        DutyCounters::turns);
    rows.counter(
        "holdfast_duty_seconds_total",
        "Total time spent in each background task, in seconds.",
        DutyCounters::seconds);
  }

  /** By the kind of port; none for those without TLS. */
  void certificates(Map<Door, Instant> expiries) {
    by("port", expiries.keySet(), Door::wireName)
        .gauge(
            "holdfast_certificate_expiry_timestamp_seconds",
            "Unix time of the earliest expiry among the certificates that this member presents.",
            door -> (double) expiries.get(door).getEpochSecond());
  }

  void calls(RpcMetrics calls) {
    byMethod("grpc_server_started_total", "Total number of RPCs started.", calls.startedCounts());
    byMethod(
        "grpc_server_msg_received_total",
        "Total number of messages received from clients.",
        calls.messagesReceivedCounts());
    byMethod(
        "grpc_server_msg_sent_total",
        "Total number of messages sent to clients.",
        calls.messagesSentCounts());
    List<Sample> handled = new ArrayList<>();
    for (RpcMetrics.Count count : calls.handledCounts()) {
      RpcMetrics.Method method = count.method();
      List<String> values = List.of(count.code(), method.method(), method.service(), method.type());
      handled.add(new Sample("grpc_server_handled_total", METHOD_AND_CODE, values, count.calls()));
    }
    families.add(
        new Labeled(
            "grpc_server_handled_total",
            Collector.Type.COUNTER,
            "Total number of RPCs completed, by status code.",
            METHOD_AND_CODE,
            handled));
    handlingTimes(calls);
    clientRequests(calls);
    counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Total number of message bytes received from gRPC clients.",
        calls.bytesReceived().sum());
    counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Total number of message bytes sent to gRPC clients.",
        calls.bytesSent().sum());
  }

  private void clientRequests(RpcMetrics calls) {
    String name = "etcd_server_client_requests_total";
    List<String> labels = List.of("client_api_version", "type");
    new Rows<>(
            calls.clientRequests().entrySet(),
            labels,
            one -> List.of(one.getKey().apiVersion(), one.getKey().type()))
        .counter(
            name,
            "Total number of requests, by client API version.",
            one -> one.getValue().doubleValue());
  }

  private void byMethod(String name, String help, List<RpcMetrics.Count> counts) {
    new Rows<>(counts, METHOD, count -> valuesOf(count.method()))
        .counter(name, help, RpcMetrics.Count::calls);
  }

  private void handlingTimes(RpcMetrics calls) {
    String name = "grpc_server_handling_seconds";

    List<Sample> samples = new ArrayList<>();
    calls
        .handlingTimes()
        .forEach((method, times) -> samples.addAll(samples(name, METHOD, valuesOf(method), times)));
    families.add(
        new Labeled(name, Collector.Type.HISTOGRAM, "RPC latency, in seconds.", METHOD, samples));
  }

  private static List<String> valuesOf(RpcMetrics.Method method) {
    return List.of(method.method(), method.service(), method.type());
  }

  private static MetricFamilySamples one(
      String name, Collector.Type type, String help, double value) {
    Sample sample = new Sample(name, List.of(), List.of(), value);
    return new MetricFamilySamples(name, type, help, List.of(sample));
  }
}
