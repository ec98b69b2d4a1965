# Packages, where there are no sources: built, unpacked, and used.

# runs_from FOLDER: a member and a command from an unpacked program, told to a listener as systemd has one
runs_from() {
  root=$1
  hold prepare
  python3 -c '
import os, socket, sys
told = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
told.bind("notify")
print(told.recv(4096).decode(), flush=True)' >told &
  echo $! >>"$work/pids"
  await 10 test -S notify
  NOTIFY_SOCKET=$PWD/notify start_member h
  await 20 grep -q READY=1 told
  export HOLDFAST_ENDPOINTS=$H HOLDFAST_DIAL_TIMEOUT=20s HOLDFAST_COMMAND_TIMEOUT=20s
  "$root/holdfast" put greeting hello
  restart_member h
  expect '^hello$' "$("$root/holdfast" get greeting --print-value-only)"
}

# links_stay_inside FOLDER: each relative link in its Markdown files leads to a file of the package
links_stay_inside() {
  python3 - "$1" <<'PYTHON'
import pathlib, re, sys
links = [(page, link) for page in pathlib.Path(sys.argv[1]).rglob("*.md")
         for link in re.findall(r"\]\(([^)#:]+)[#)]", page.read_text("utf-8"))]
assert len(links) > 400, len(links)
broken = [f"{page}: {link}" for page, link in links if not (page.parent / link).exists()]
assert not broken, "\n".join(broken)
PYTHON
}

# leads_to_an_application FOLDER NOTICES: an unpacked program has the manual, the examples, the licenses and the libraries
leads_to_an_application() {
  local version jar name group=$PWD/repository/io/holdfast
  version=$(sed -n 's/^version=//p' "$1/libraries/libraries.properties")
  test -s "$1/docs/README.md"
  links_stay_inside "$1"
  cmp "$1/monitoring/alerts.yaml" "$1/k8s/chart/alerts.yaml"
  test -s "$1/k8s/example/shop.yaml"
  test -s "$1/demo/quarkus-run.jar"
  test -x "$1/mvnw"
  test -s "$1/.mvn/wrapper/maven-wrapper.properties"
  grep -qF "<holdfast.version>$version<" "$1/examples/quarkus/pom.xml"
  grep -qF "<holdfast.version>$version<" "$1/examples/spring/pom.xml"
  [ -z "$(find "$1/examples" -name target)" ]
  # A second copy of the server would be larger.
  [ -z "$(find "$1" -type f -size +20M)" ]

  sed -nE 's/^([^ :]+):([^ :]+):([^ :]+)$/\1.\2-\3/p' "$2" >licensed
  for jar in "$1"/app/lib/*/*.jar; do
    name=$(basename "$jar" .jar)
    [[ $name == io.holdfast.* ]] || grep -qxF "$name" licensed || { echo "$2 lacks $name"; return 1; }
  done
  grep -q 'Mozilla Public License Version 2.0' "$2"
  grep -q 'Marijn Haverbeke' "$2"
  [ -z "$(grep -E '<year> <(owner|copyright)' "$2")" ]

  expect "^Installed the Holdfast $version libraries" "$("$1/holdfast" install-libraries --local-repository repository)"
  # A shell leaves a tilde after an equals sign as it is.
  expect "already installed in $PWD/repository" \
    "$(JAVA_OPTS=-Duser.home=. "$1/holdfast" install-libraries '--local-repository=~/repository')"
  # Everything that the BOM offers, and everything that an installed pom needs at run time.
  python3 - "$group" "$version" <<'PYTHON'
import glob, os, sys, xml.etree.ElementTree as xml, zipfile
group, version = sys.argv[1:]
for pom in glob.glob(f"{group}/*/*/*.pom"):
    for needed in xml.parse(pom).findall("{*}dependencyManagement/*/*" if "-bom-" in pom else "{*}dependencies/*"):
        name, kind, classifier = (needed.findtext("{*}" + key) for key in ("artifactId", "type", "classifier"))
        if name.startswith("holdfast-") and needed.findtext("{*}scope") != "test":
            file = f"{group}/{name}/{version}/{name}-{version}{'-' + classifier if classifier else ''}.{kind or 'jar'}"
            assert os.path.exists(file), f"{pom} needs {file}"
for name, classifier, shaded in (("config-source", "", "org.ow2.asm:asm:"), ("spring-boot-starter", "", "org.yaml:snakeyaml:"),
        ("driver", "-all", "io.grpc:grpc-okhttp:"), ("jdbc", "-all", "com.h2database:h2:"), ("testing", "", "io.netty:")):
    jar = zipfile.ZipFile(f"{group}/holdfast-{name}/{version}/holdfast-{name}-{version}{classifier}.jar")
    text = jar.read("META-INF/THIRD-PARTY.txt").decode()
    assert shaded in text and "Copyright 2008 Google" in text, name
assert "quarkus/generated-bytecode.jar" in zipfile.ZipFile(jar.open("io/holdfast/testing/server.zip")).namelist()
PYTHON
  test -s "$group/holdfast-quarkus-deployment/$version/holdfast-quarkus-deployment-$version.jar"
}

archive() {
  tar -xzf "$("$root/src/main/packaging/build" archive)"
  mv holdfast-* "unpacked here"
  expect 'holdfast server' "$(cat "unpacked here/README.txt")"
  test -s "unpacked here/CHANGELOG.md"
  test -s "unpacked here/launcher/package.sh"
  test -s "unpacked here/holdfast.cmd"
  leads_to_an_application "$PWD/unpacked here" "unpacked here/THIRD-PARTY.txt"
  expect "^Git SHA: $([ -e "$root/.git" ] && echo "[0-9a-f]{40}" || echo unknown)" "$("unpacked here/holdfast" --version)"
  # By the Java of the build, whatever newer one the launcher would find: QuickStartIT has that one.
  JAVA_HOME=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")} runs_from "$PWD/unpacked here"
  expect 'The good value has reached all instances' \
    "$("$root/holdfast" demo --rollout --client-port "$(free_port)" --http-port "$(free_port)")"
}
row 'an archive runs wherever it is unpacked' archive

deb() {
  local file
  file=$("$root/src/main/packaging/build" deb)
  dpkg-deb --extract "$file" installed
  test -s installed/usr/share/holdfast/launcher/package.sh
  expect '^ Depends: java17-runtime-headless' "$(dpkg-deb --info "$file")"
  expect ' postrm ' "$(dpkg-deb --info "$file")"
  expect 'Apache-2.0' "$(cat installed/usr/share/doc/holdfast/copyright)"
  expect "^holdfast .$(dpkg-deb --field "$file" Version). " "$(zcat installed/usr/share/doc/holdfast/changelog.gz)"
  dpkg-deb --info "$file" md5sums | (cd installed && md5sum --check --quiet)
  "$PWD/installed/usr/bin/holdfast" --version
  leads_to_an_application "$PWD/installed/usr/share/holdfast" installed/usr/share/doc/holdfast/THIRD-PARTY.txt
  if command -v systemd-analyze; then
    # As if the program were installed.
    sed "s:/usr/bin/holdfast:$PWD/installed/usr/bin/holdfast:" installed/usr/lib/systemd/system/holdfast.service >holdfast.service
    [ -z "$(systemd-analyze verify ./holdfast.service 2>&1 | grep 'holdfast.service')" ]
  fi
  # The archive's row has the same launcher prepare its quick start.
  HOLDFAST_ARCHIVE=never runs_from "$PWD/installed/usr/share/holdfast"
}
row 'a Debian package holds a program that runs, and a unit that systemd takes' deb

stamped_release() {
  local version
  version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$root/pom.xml" | head -n 1)
  mkdir copy
  (cd "$root" && find . -name target -prune -o -name .git -prune -o -name node_modules -prune -o -type f -print0 |
    xargs -0 grep -lZF -e "$version" -e io.holdfast:holdfast- -e 'repository: holdfast' -e 'newTag: latest' | tar --null -T - -cf -) | tar -xf - -C copy
  cp "$root/CHANGELOG.md" copy
  "$root/src/main/packaging/stamp" copy 1.2.3 org.example https://example.org/a https://example.org/a.git 'A & "B" <a@example.org>' example.org/image
  [ -z "$(grep -rF -e "$version" -e io.holdfast:holdfast- -e '<groupId>io.holdfast<' copy --exclude-dir=test --exclude-dir=integration-tests \
    --exclude-dir=benchmarks --exclude=stamp | tee /dev/stderr)" ]
  grep -qx '  repository: example.org/image' copy/k8s/chart/values.yaml
  grep -qx '    newTag: 1.2.3' copy/k8s/base/kustomization.yaml
  grep -qx '## 1.2.3' copy/CHANGELOG.md
  python3 - <<'PYTHON'
import xml.etree.ElementTree as xml
for module in ".", "config-source/bom", "driver/core", "config-source/adapters/stork":
    pom = xml.parse(f"copy/{module}/pom.xml")
    assert pom.findtext("{*}developers/*/{*}name") == 'A & "B"'
    assert pom.findtext("{*}scm/{*}connection") == "scm:git:https://example.org/a.git"
    assert pom.findtext("{*}url") and pom.findtext("{*}description")
PYTHON
}
row 'a release sets its version, group and metadata everywhere' stamped_release

invalid_release() {
  local given=(-Dholdfast.url=https://example.org '-Dholdfast.maintainer=A <a@example.org>' -Dholdfast.key=A)
  ends 2 "$root/src/main/packaging/build" release 1.0-SNAPSHOT "${given[@]}"
  expect 'invalid version' "$said"
  ends 2 "$root/src/main/packaging/build" release 1.0.0 "${given[@]:1}"
  expect 'add -Dholdfast.url' "$said"
  ends 2 "$root/src/main/packaging/build" release 1.0.0 "${given[@]}" '-Dholdfast.group=a/b'
  expect 'invalid group ID' "$said"
  ends 2 "$root/src/main/packaging/build" release '-Dholdfast.maintainer=A <a@example.org>'
  expect 'add -Dholdfast.repository' "$said"
}
row 'a release refuses invalid parameters before it builds' invalid_release

# publish_to_central EXIT-CODE STATE...: publishes to a local server that reports these states, one after the other
publish_to_central() {
  local port server
  port=$(free_port)
  python3 - "$port" "${@:2}" <<'PYTHON' &
import http.server, json, sys
responses = ["deployment-1"] + [json.dumps({"deploymentState": state}) for state in sys.argv[2:]]
class Central(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        assert self.headers["Authorization"] == "Bearer dTpw"
        self.send_response(200)
        self.end_headers()
        self.wfile.write(responses.pop(0).encode())
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Central)
server.timeout = 60
open("listening", "w").close()
for _ in list(responses):
    server.handle_request()
assert not responses
PYTHON
  server=$!
  until rm listening 2>/dev/null; do kill -0 "$server"; sleep 0.1; done
  echo bundle >bundle.zip
  ends "$1" env CENTRAL_TOKEN=u:p CENTRAL_POLL_SECONDS=0 "CENTRAL_URL=http://127.0.0.1:$port" "$root/src/main/packaging/publish" bundle.zip
  wait "$server"
}

published_release() {
  publish_to_central 0 PENDING VALIDATING VALIDATED PUBLISHING PUBLISHED
  publish_to_central 1 VALIDATED PUBLISHING FAILED
  expect 'deployment-1 is not published' "$said"
}
row 'a release counts as published only when Maven Central says so' published_release
