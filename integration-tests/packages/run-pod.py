"""run-pod.py KIND/NAME NUMBER: runs the first container of a StatefulSet's or Job's pod with podman.

It gets the user, variables, volumes and host names that Kubernetes would give it, and the address
10.77.0.(10 + NUMBER). Of a member the URLs of its probes are printed; a job is waited for.
"""

import base64
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

Object = dict[str, Any]


def run(*command: str) -> str:
    return subprocess.check_output(command, text=True)


def get(name: str) -> Object:
    return json.loads(run("kubectl", "get", name, "-o", "json"))


def address(number: int) -> str:
    return f"10.77.0.{10 + number}"


def network(number: int) -> list[str]:
    name = f"pod{number}"
    if not Path("/run/netns", name).exists():
        for command in (
            f"netns add {name}",
            f"link add {name} master pods up type veth peer eth0 netns {name}",
            f"-n {name} address add {address(number)}/24 dev eth0",
            f"-n {name} link set eth0 up",
            f"-n {name} link set lo up",
        ):
            run("ip", *command.split())
    members = get("statefulsets")["items"][0]
    service = get("service/" + members["spec"]["serviceName"])
    assert service["spec"]["selector"].items() <= members["spec"]["template"]["metadata"]["labels"].items()
    options = [f"--network=ns:/run/netns/{name}"]
    for member in range(members["spec"]["replicas"]):
        host = f"{members['metadata']['name']}-{member}.{service['metadata']['name']}"
        for domain in ("", f".{service['metadata']['namespace']}.svc.cluster.local"):
            options.append(f"--add-host={host}{domain}:{address(member)}")
    return options


def volume(pod_name: str, pod: Object, mount: Object) -> str:
    group = pod["securityContext"]["fsGroup"]
    folder = Path("volumes", pod_name, mount["name"]).absolute()
    folder.mkdir(parents=True, exist_ok=True)
    os.chown(folder, 0, group)
    folder.chmod(0o2770)
    for source in pod.get("volumes", []):
        if source["name"] == mount["name"] and "secret" in source:
            for name, content in get("secret/" + source["secret"]["secretName"])["data"].items():
                (folder / name).write_bytes(base64.b64decode(content))
                (folder / name).chmod(source["secret"]["defaultMode"])
    return f"--volume={folder}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}"


def complete(job: str) -> None:
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    conditions = [{"type": kind, "status": "True"} for kind in ("SuccessCriteriaMet", "Complete")]
    status = {"startTime": now, "completionTime": now, "succeeded": 1, "conditions": conditions}
    run("kubectl", "patch", job, "--subresource=status", "--type=merge", "-p", json.dumps({"status": status}))


def main(owner_name: str, number: int) -> None:
    owner = get(owner_name)
    name = f"{owner['metadata']['name']}-{number}"
    pod = owner["spec"]["template"]["spec"]
    container = pod["containers"][0]
    options = [f"--name={name}", "--pull=never", *network(number)]
    options.append("--user={runAsUser}:{runAsGroup}".format(**pod["securityContext"]))
    options += [f"--cap-drop={dropped}" for dropped in container["securityContext"]["capabilities"]["drop"]]
    if container["securityContext"]["readOnlyRootFilesystem"]:
        options += ["--read-only", "--read-only-tmpfs=false"]
    options += [volume(name, pod, mount) for mount in container["volumeMounts"]]
    arguments = container["args"]
    fields = {"metadata.name": name}
    for variable in container["env"]:
        value = variable.get("value") or fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
        options.append(f"--env={variable['name']}={value}")
        arguments = [argument.replace(f"$({variable['name']})", value) for argument in arguments]

    if owner["kind"] == "Job":
        run("podman", "run", *options, container["image"], *arguments)
        complete(owner_name)
        return
    run("podman", "run", "--detach", *options, container["image"], *arguments)
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    for probe in ("startupProbe", "readinessProbe", "livenessProbe"):
        page = container[probe]["httpGet"]
        print(f"http://{address(number)}:{ports[page['port']]}{page['path']}")


main(sys.argv[1], int(sys.argv[2]))
