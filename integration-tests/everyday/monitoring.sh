# What watches over a cluster.

alerts_fire() {
  promtool test rules "$root/monitoring/alerts-test.yaml"
}
row 'each alert fires when it should, and not when all is well' alerts_fire

metrics_are_there() {
  start_member h --backup-interval 24h --backup-dir "$PWD/backups" --audit-log "$PWD/audit.log"
  curl -sf "$H/metrics" >metrics
  local name count=0
  while read -r name; do
    grep -q "^# HELP ${name%_bucket} " metrics || { echo "no member has the metric $name"; return 1; }
    count=$((count + 1))
  done < <(grep -ohE '\b(etcd|holdfast|grpc|process)_[a-z0-9_]+' "$root/monitoring/alerts.yaml" "$root/monitoring/dashboard.json" |
    grep -v -x 'grpc_\(type\|code\|method\)' | sort -u)
  [ "$count" -gt 20 ]
}
row 'members have every metric that alerts and the board ask for' metrics_are_there
