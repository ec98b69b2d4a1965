"""The client of measure-operations.sh. It connects with the variables in the cluster folder's admin/env.sh."""

import argparse
import base64
import http.client
import http.server
import json
import os
import re
import shlex
import ssl
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

PROPERTIES = 50
PASSWORD = "a password for measurements"
GATEWAY = "/v3/"
WEBHOOKS = "holdfast/webhooks/secret/"
PUTS = 500


class Member:
    """One connection to the member, as root."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        context = ssl.create_default_context(cafile=os.environ["HOLDFAST_CACERT"])
        self.connection = http.client.HTTPSConnection(os.environ["HOLDFAST_ENDPOINTS"].removeprefix("https://"), context=context)
        self.headers: dict[str, str] = {}
        password = Path(os.environ["HOLDFAST_PASSWORD_FILE"]).read_text().strip()
        self.headers["Authorization"] = self.json("POST", GATEWAY + "auth/authenticate", {"name": "root", "password": password})["token"]

    def send(self, method: str, path: str, body: object = None) -> bytes:
        text = body is None or isinstance(body, str)
        kind = "text/plain" if text else "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = self.headers | {"Content-Type": kind}
        if not path.startswith("/"):
            path = "/api/v1/" + path
            headers["Authorization"] = "Bearer " + headers["Authorization"]
        self.connection.request(method, path, body if isinstance(body, str | None) else json.dumps(body), headers)
        response = self.connection.getresponse()
        content = response.read()
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {response.status} {content[:500]!r}")
        return content

    def json(self, method: str, path: str, body: object = None) -> Any:
        return json.loads(self.send(method, path, body))

    def cpu_millis(self) -> float:
        """Leaves out the JIT compiler, whose threads come and go, and the garbage collector."""
        tasks = Path(f"/proc/{self.pid}/task")
        nanos = 0
        for task in tasks.iterdir():
            try:
                if not (task / "comm").read_text().startswith(("C1 ", "C2 ", "VM Thread")):
                    nanos += int((task / "schedstat").read_text().split()[0])
            except (FileNotFoundError, ProcessLookupError):
                continue  # The thread has ended since it was listed.
        return nanos / 1e6


class Receiver(http.server.BaseHTTPRequestHandler):
    """Accepts the messages of webhooks."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Logs nothing."""


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def changes(values: dict[str, object]) -> list[dict[str, object]]:
    return [{"key": key, "value": str(value)} for key, value in values.items()]


def schema(application: str) -> dict[str, object]:
    names = [f"{application}.limit{number}" for number in range(PROPERTIES)]
    return {"holdfastSchema": 1, "application": application, "properties": [{"name": name, "type": "int"} for name in names]}


def create(member: Member, name: str) -> None:
    base, prod = f"config/{name}/", f"config/{name},prod/"
    values: dict[str, object] = {f"{prod if number % 2 else base}{name}.limit{number}": number for number in range(PROPERTIES)}
    application = {"name": name, "profiles": ["dev", "prod"], "sharedLayers": ["kafka"]}
    member.send("POST", "applications", application)
    revision = member.json("POST", "apply", {"changes": changes(values)})["revision"]
    member.send("POST", "applications", application | {"approvalProfiles": ["prod"]})
    member.send("PUT", f"schemas?target={base}", schema(name))
    lease = member.json("POST", GATEWAY + "lease/grant", {"TTL": 86_400})["ID"]
    report = {"format": 1, "instance": f"{name}-0", "revision": revision, "since": "2026-01-01T00:00:00Z", "prefixes": [prod, base]}
    member.send("PUT", f"keys/holdfast/instances/{name}/{name}-0?lease={int(lease):x}", json.dumps(report))


def requests(member: Member, turn: int) -> Iterator[tuple[str, str, object]]:
    """Yields methods, paths and bodies. Each turn leaves the store as it found it, apart from its history."""
    key, layer = "config/app0,dev/app0.limit1", "config/app0,dev/"
    change = changes({key: turn + 1})
    yield "PUT", f"keys/{key}", str(turn)
    revision = member.json("GET", f"keys?prefix={layer}")["revision"]
    for path in [
        "activity", "alerts", "application?name=app0", "application-coordination?name=app0", "application-history?application=app0",
        f"application-history/rollback?application=app0&revision={revision - 1}", "applications", "approval-rules", "audit",
        "audit?prefix=config/app0/", "backups", f"changes?prefix={layer}", "config-server/app0/prod", "count?prefix=config/",
        "export?prefix=config/app0/", "folders?prefix=config/", f"history/{key}", "instances", "instances?application=app0&properties=true",
        "keys?prefix=config/app0/&values=true", f"keys/{key}", "layers", "layers?application=app0", "leases", "members", "openapi.json",
        "properties?application=app0&profile=prod", f"renames?revision={revision}", "rights", "rollouts", "rollouts?review=true", "schemas",
        "schemas?target=config/app0/", "schemas/violations", "schemas/violations?prefix=config/app0/", "search?text=app7.limit7",
        "search?text=app7.limit7&properties=true", "/metrics", "/health", "/readyz",
    ]:
        yield "GET", path, None
    yield "POST", "check", change
    yield "POST", "plan", change
    yield "POST", "preview", {"changes": change}
    yield "POST", "masks", {"values": change}
    yield "POST", "parse?format=yaml", "a:\n  b: 1\n"
    yield "POST", "property-update", {"application": "app0", "layer": layer, "profile": "dev", "set": ["app0.limit1=7"]}
    yield "POST", "layer-update", {"target": layer, "source": "config/app0/", "keys": ["app0.limit0"]}
    yield "POST", "promotions", {"source": layer, "target": "config/app0,prod/", "preview": True}
    yield "POST", "apply", {"changes": change}
    yield "PATCH", f"tree/{layer[:-1]}", {"app0.limit1": turn + 2}
    yield "POST", "batch", [{"key": f"{layer}app0.limit3", "value": "1", "modRevision": 0}]
    yield "DELETE", f"keys/{layer}app0.limit3", None
    yield "PUT", "schemas?target=config/app1/", schema("app1")
    yield "POST", "schemas/check?target=config/app0/", schema("app0")
    for shared in "config/application,dev/", "config/kafka,dev/":
        yield "POST", f"plan?prefix=config/#{shared}", changes({f"{shared}brokers": "new"})
        yield "PUT", f"keys/{shared}brokers", str(turn)
    for name, target in ("own", "config/app0/"), ("shared", "config/kafka/"):
        changed = "app0.limit1" if name == "own" else "brokers"
        draft = {"name": f"{name}{turn}", "target": target, "changes": changes({f"{target[:-1]},dev/{changed}": turn + 5})}
        yield "POST", f"rollouts#{name}", draft
        for method, action in ("GET", ""), ("GET", "/changes"), ("GET", "/plan"), ("POST", "/start"), ("POST", "/revert"):
            yield method, f"rollouts/{name}{turn}{action}", {} if method == "POST" else None
    yield "POST", "applications", {"name": f"new{turn}", "profiles": ["dev", "prod"], "approvalProfiles": ["prod"]}
    yield "POST", "shared-layers/use", {"name": f"new{turn}", "sharedLayers": ["kafka"], "preview": True}
    yield "DELETE", f"application?name=new{turn}", None
    yield "PUT", "approval-rules?prefix=other/&approverRole=app0-approvers", None
    yield "DELETE", "approval-rules?prefix=other/", None
    yield "POST", "alerts?application=app0", {"alerts": [{"status": "firing", "labels": {"alertname": "Slow"}, "fingerprint": "1"}]}
    yield "DELETE", "alerts?layer=config/app0/", None

    everything = {"key": encoded("config/"), "range_end": encoded("config0")}
    permission = {"key": encoded("other/"), "range_end": encoded("other0")}
    put = {"key": encoded("other/key"), "value": encoded("value")}
    calls: list[tuple[str, object]] = [
        ("kv/put", put), ("kv/range", {"key": put["key"]}), ("kv/range#count", everything | {"count_only": True}),
        ("kv/txn", {"success": [{"request_put": put}]}), ("kv/deleterange", {"key": put["key"]}), ("lease/grant", {"ID": 7, "TTL": 60}),
        ("lease/keepalive", {"ID": 7}), ("lease/timetolive", {"ID": 7}), ("lease/leases", {}),
        ("lock/lock", {"name": encoded("other/lock"), "lease": 7}), ("election/campaign", {"name": encoded("other/leader"), "lease": 7}),
        ("election/leader", {"name": encoded("other/leader")}), ("lease/revoke", {"ID": 7}), ("cluster/member/list", {}),
        ("maintenance/status", {}), ("maintenance/alarm", {}), ("maintenance/hashkv", {}), ("auth/status", {}),
        ("auth/role/add", {"name": "team"}), ("auth/role/grant", {"name": "team", "perm": permission}), ("auth/role/get", {"role": "team"}),
        ("auth/role/list", {}), ("auth/user/add", {"name": "ann", "password": PASSWORD}), ("auth/user/grant", {"user": "ann", "role": "team"}),
        ("auth/user/get", {"name": "ann"}), ("auth/user/list", {}), ("auth/authenticate", {"name": "ann", "password": PASSWORD}),
        ("auth/user/revoke", {"name": "ann", "role": "team"}), ("auth/user/delete", {"name": "ann"}),
        ("auth/role/revoke", {"role": "team"} | permission), ("auth/role/delete", {"role": "team"}),
    ]
    for call, message in calls:
        yield "POST", GATEWAY + call, message


def put_cost(member: Member) -> float:
    """Returns the milliseconds of CPU time for an unrelated put. The pauses let background tasks run after each one."""
    time.sleep(2)
    cpu = member.cpu_millis()
    for number in range(PUTS):
        member.send("PUT", "keys/other/unrelated", str(number))
        time.sleep(0.005)
    return (member.cpu_millis() - cpu) / PUTS


def compare_unrelated_puts(member: Member, size: int, set_webhook: Callable[[], object]) -> None:
    """Alternates between no other work, a webhook for each application, and a draft of their shared layer."""
    set_webhook()
    definition = member.send("GET", f"keys/{WEBHOOKS}model").decode()
    hooks = {"key": encoded(WEBHOOKS), "range_end": encoded(WEBHOOKS[:-1] + "0")}
    costs: dict[str, list[float]] = {"nothing else": [], f"{size:,} webhooks": [], "a waiting shared draft": []}
    alone, with_hooks, with_draft = costs.values()
    for turn in range(3):
        for number in range(size):
            member.send("PUT", f"keys/{WEBHOOKS}app{number}", definition.replace("config/app0/", f"config/app{number}/"))
        with_hooks.append(put_cost(member))
        member.send("POST", GATEWAY + "kv/deleterange", hooks)
        alone.append(put_cost(member))
        draft = {"name": f"waiting{turn}", "target": "config/kafka/", "changes": changes({"config/kafka,prod/brokers": turn})}
        member.send("POST", "rollouts", draft)
        with_draft.append(put_cost(member))
        member.send("DELETE", f"rollouts/waiting{turn}")
    for title, samples in costs.items():
        print(f"An unrelated put with {title}: {statistics.median(samples):.2f} ms of CPU time")


COMMANDS = """
put other/key {size}
get config/app0/ --prefix
history other/key
del other/key
config set app0 app0.limit1 {size} --profile dev
config get app0 app0.limit1 --profile dev
config show app0 --profile prod
config history app0
config unset app0 app0.limit1 --profile dev
activity
application list
application describe app0
application create new --require-approval prod
application use new kafka --dry-run
application delete new --yes
export config/app0
diff config/app0 config/app1
copy config/app0 other/copy{size}
pull pulled{size} --no-secrets
plan pulled{size}
apply pulled{size}
schema list
schema check
draft create draft{size} --application app0 --profile dev --set app0.limit1=3
draft list
draft diff draft{size}
rollout start draft{size}
rollout status draft{size}
rollout list
rollout revert draft{size}
approval list
alert list
webhook set hook{size} --url-file url --application app0
webhook list
lease list
member list
endpoint status
user list
role list
role get app0-editors
tenant list
encryption status
audit --since 1h
snapshot save backup{size}.db
defrag
"""


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--launcher", required=True)
    parser.add_argument("--pid", type=int, required=True)
    parser.add_argument("--directory", type=Path, required=True)
    parser.add_argument("--sizes", default="10,1000")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", default="")
    options = parser.parse_args()
    sizes = [int(size) for size in options.sizes.split(",")]
    receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    (options.directory / "url").write_text(f"http://127.0.0.1:{receiver.server_port}/")
    samples: dict[str, dict[int, list[tuple[float, float]]]] = {}

    def record(member: Member, size: int, title: str, operation: Callable[[], object]) -> None:
        cpu, began = member.cpu_millis(), time.perf_counter()
        operation()
        millis = 1000 * (time.perf_counter() - began)
        samples.setdefault(title, {}).setdefault(size, []).append((max(0.0, member.cpu_millis() - cpu), millis))

    Member(options.pid).send("POST", "applications", {"name": "kafka", "profiles": ["dev", "prod"]})
    for created, size in zip([0, *sizes], sizes):
        member = Member(options.pid)
        for number in range(created, size):
            create(member, f"app{number}")
        print(f"{size} applications are created", file=sys.stderr)
        for turn in range(size, size + options.rounds):
            for method, path, body in requests(member, turn):
                title = re.sub(r"(?<=revision=)\d+|(?<=own|red|new)\d+", "", f"{method} {path}")
                if method != "GET" or re.search(options.only, title):
                    record(member, size, title, partial(member.send, method, path.partition("#")[0], body))
        for line in COMMANDS.strip().splitlines():
            title = "holdfast " + line.format(size="")
            command = [options.launcher, *shlex.split(line.format(size=size)), "--command-timeout=2m", "--dial-timeout=1m"]
            if re.search(options.only, title):
                record(member, size, title, partial(run, command, options.directory))

    def medians(title: str, size: int) -> list[float]:
        return [statistics.median(column) for column in zip(*samples[title][size])]

    print("| Operation: the member's CPU time / response time, ms |" + "".join(f" {size:,} applications |" for size in sizes))
    print("|---" * (1 + len(sizes)) + "|")
    for title in sorted(samples, key=lambda one: medians(one, sizes[-1]), reverse=True):
        if re.search(options.only, title):
            print(f"| `{title}` |" + "".join(" {:,.1f} / {:,.1f} |".format(*medians(title, size)) for size in sizes))
    if re.search(options.only, "unrelated put"):
        command = [options.launcher, "webhook", "set", "model", "--url-file", "url", "--application", "app0"]
        compare_unrelated_puts(Member(options.pid), sizes[-1], partial(run, command, options.directory))


def run(command: list[str], directory: Path) -> None:
    result = subprocess.run(command, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise RuntimeError(f"{shlex.join(command[1:])}: exit code {result.returncode}: {result.stderr[-500:]}")


if __name__ == "__main__":
    main()
