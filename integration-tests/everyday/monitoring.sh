# What watches over a cluster.

alerts_fire() {
  GOGC=1000 promtool test rules "$root/src/main/monitoring/alerts-test.yaml"
}
row 'each alert fires when it should, and not when all is well' alerts_fire

metrics_are_there() {
  start_member h --backup-interval 24h --backup-dir "$PWD/backups" --audit-log "$PWD/audit.log" --archive "$PWD/archive"
  curl -sf "$H/metrics" >metrics
  local name count=0
  while read -r name; do
    grep -q "^# HELP ${name%_bucket} " metrics || { echo "no member has the metric $name"; return 1; }
    count=$((count + 1))
  done < <(grep -ohE '\b(etcd|holdfast|grpc|process)_[a-z0-9_]+' "$root/src/main/monitoring/alerts.yaml" "$root/src/main/monitoring/dashboard.json" |
    grep -v -x 'grpc_\(type\|code\|method\)' | sort -u)
  [ "$count" -gt 20 ]
}
row 'members have every metric that alerts and the board ask for' metrics_are_there

board_is_parsed() {
  python3 - "$root/src/main/monitoring/dashboard.json" >rules.json <<'PYTHON'
import json, sys
queries = [target["expr"] for panel in json.load(open(sys.argv[1]))["panels"] for target in panel["targets"]]
rules = [{"record": f"query{number}", "expr": query.replace("$__rate_interval", "1m")} for number, query in enumerate(queries)]
json.dump({"groups": [{"name": "board", "rules": rules}]}, sys.stdout)
PYTHON
  promtool check rules rules.json | tee said
  expect 'SUCCESS: [2-9][0-9] rules' "$(cat said)"
}
row 'Prometheus understands every query of the board' board_is_parsed
