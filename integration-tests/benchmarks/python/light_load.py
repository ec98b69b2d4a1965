"""Sends 20 puts and 200 linearizable gets a second, one at a time and in turn to each member.

Prints a line of JSON for the puts and one for the gets. A failed request ends the run.
compare-secured.sh installs the requirements and generates the stubs.
"""

import argparse
import json
import math
import os
import time
from pathlib import Path

import grpc
from etcdserverpb.kv_pb2 import PutRequest, RangeRequest
from etcdserverpb.kv_pb2_grpc import KVStub

REQUESTS_PER_SECOND = 220
REQUESTS_PER_PUT = 11
KEYS = [f"config/shop/key{number}".encode() for number in range(100)]
VALUE_BYTES = 200
TIMEOUT_SECONDS = 20


def connect(endpoint: str, credentials: grpc.ChannelCredentials) -> KVStub:
    """Returns after the TLS handshake, which is not timed."""
    channel = grpc.secure_channel(
        endpoint.removeprefix("https://"), credentials, [("grpc.enable_http_proxy", 0)]
    )
    member = KVStub(channel)
    member.Range(RangeRequest(key=KEYS[0]), timeout=TIMEOUT_SECONDS)
    return member


def measure(members: list[KVStub], seconds: float) -> tuple[list[float], list[float]]:
    """Returns the seconds from call to response, of each put and of each get."""
    puts: list[float] = []
    gets: list[float] = []
    start = time.perf_counter()
    for sent in range(int(seconds * REQUESTS_PER_SECOND)):
        member = members[sent % len(members)]
        key = KEYS[sent % len(KEYS)]
        request: PutRequest | RangeRequest
        if sent % REQUESTS_PER_PUT == 0:
            # A new value each time, because the history stores less for an unchanged one.
            value = os.urandom(VALUE_BYTES // 2).hex().encode()
            call, request, latencies = (
                member.Put,
                PutRequest(key=key, value=value),
                puts,
            )
        else:
            call, request, latencies = member.Range, RangeRequest(key=key), gets
        time.sleep(max(0.0, start + sent / REQUESTS_PER_SECOND - time.perf_counter()))
        called = time.perf_counter()
        call(request, timeout=TIMEOUT_SECONDS)
        latencies.append(time.perf_counter() - called)
    return puts, gets


def percentile_millis(latencies: list[float], percent: int) -> float:
    rank = math.ceil(len(latencies) * percent / 100)
    return round(sorted(latencies)[rank - 1] * 1000, 3)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--endpoints", required=True, help="separated by commas")
    parser.add_argument("--seconds", type=float, required=True)
    for option in ("--cacert", "--cert", "--key"):
        parser.add_argument(option, type=Path, required=True)
    options = parser.parse_args()
    credentials = grpc.ssl_channel_credentials(
        options.cacert.read_bytes(), options.key.read_bytes(), options.cert.read_bytes()
    )
    members = [connect(one, credentials) for one in options.endpoints.split(",")]
    for latencies in measure(members, options.seconds):
        row = {f"p{one}Millis": percentile_millis(latencies, one) for one in (50, 99)}
        print(json.dumps(row, separators=(",", ":")))


if __name__ == "__main__":
    main()
