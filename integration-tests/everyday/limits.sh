# What a member does when the process's own limits are reached.

# hold_connections PORT COUNT OPENING: opens connections, says on each what is given, and keeps those that are
# answered until the script ends; prints how many are answered.
hold_connections() {
  python3 - "$@" <<'PYTHON' &
import socket, sys, time
port, count, opening = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3].encode().decode("unicode_escape").encode("latin1")
held = []
for _ in range(count):
    try:
        connection = socket.create_connection(("127.0.0.1", port), 10)
        connection.sendall(opening)
        if connection.recv(4096):
            held.append(connection)
    except OSError:
        pass
with open("held", "w") as result:
    result.write(f"{len(held)} held\n")
time.sleep(120)
PYTHON
  echo $! >>"$work/pids"
  await 60 test -s held
}

few_files() { # the member may open 600 files; it serves its metrics at M too
  local port
  port=$(free_port) M=http://127.0.0.1:$port
  ulimit -n 600
  start_member h --listen-metrics-urls "$M"
}

idle_grpc_connections() {
  few_files
  expect 'file descriptor limit is only 600.*LimitNOFILE' "$(cat "$log")"
  hold_connections "${H##*:}" 500 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0'
  expect '^[12][0-9]+ held' "$(cat held)"
  expect 'connections_refused_total.port="clients".* [1-9]' "$(curl -sf "$M/metrics")"
  expect '"true"' "$(curl -sf "$M/health")"
  kill "$(tail -n 1 "$work/pids")"
  await 10 ctl put a b
  kill -0 "$pid"
}
row 'with 600 files and 500 idle gRPC connections, clients are refused, probes are not, and the store goes on' idle_grpc_connections

idle_http_connections() {
  few_files
  hold_connections "${H##*:}" 400 'GET /health HTTP/1.1\r\nHost: x\r\n\r\n'
  await 20 ctl put a b
  kill -0 "$pid"
}
row 'with 600 files and 400 idle keep-alive connections, those make room for whoever comes' idle_http_connections

# read_slowly PORT COUNT: watches everything COUNT times each as event stream, JSON and WebSocket, and reads
# nothing but the beginning until there is a file named read-on; then up to the key "last". Writes what each saw.
read_slowly() {
  python3 - "$@" <<'PYTHON' &
import os, socket, sys, time
port, count = int(sys.argv[1]), int(sys.argv[2])
everything = b'{"create_request":{"key":"AA==","range_end":"AA=="}}'
last = {"event stream": b'"key":"last"', "JSON": b'"bGFzdA=="', "WebSocket": b'"bGFzdA=="'}

def open_watch(kind):
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
    connection.settimeout(60)
    connection.connect(("127.0.0.1", port))
    if kind == "event stream":
        connection.sendall(b"GET /api/v1/watch?prefix= HTTP/1.1\r\nHost: localhost\r\n\r\n")
    elif kind == "JSON":
        connection.sendall(b"POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n" % len(everything) + everything)
    else:
        connection.sendall(b"GET /v3/watch HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                           b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n\r\n")
        connection.recv(4096)
        connection.sendall(bytes([0x81, 0x80 | len(everything), 0, 0, 0, 0]) + everything)
    connection.recv(4096)
    return connection

def read_on(connection, wanted):
    end = b""
    while wanted not in end:
        part = connection.recv(1 << 20)
        if not part:
            return "was cut off"
        end = end[-len(wanted):] + part
    return "caught up"

watches = [(kind, open_watch(kind)) for kind in last for _ in range(count)]
open("watching", "w").write("yes\n")
while not os.path.exists("read-on"):
    time.sleep(0.05)
saw = [f"{kind} {read_on(connection, last[kind])}\n" for kind, connection in watches]
with open("saw.part", "w") as result:
    result.writelines(saw)
os.rename("saw.part", "saw")
PYTHON
  echo $! >>"$work/pids"
  await 60 test -s watching
}

slow_readers() {
  HOLDFAST_OPTS=-Xmx192m start_member h
  read_slowly "${H##*:}" 10
  # Not by a function, whose process id would be that of a shell.
  etcdctl --endpoints "${H#http://}" watch --prefix '' >watch.out 2>&1 &
  local watcher=$!
  echo "$watcher" >>"$work/pids"
  await 20 eval 'ctl put up 1 && grep -q "^up" watch.out'
  kill -STOP "$watcher"
  head -c 500000 /dev/zero | tr '\0' x >large
  curl -sf -T large "$H/api/v1/keys/large[1-40]"
  ctl put last 1
  touch read-on
  kill -CONT "$watcher"
  # Some 700 MB are read. A watch that stands still for a minute ends the reader, which says so.
  await 240 test -s saw
  expect '^30$' "$(grep -c 'caught up' saw)"
  await 60 grep -q '^last' watch.out
  kill -0 "$pid"
}
row 'who stops reading a watch while others write much catches up later, and takes little memory until then' slow_readers
