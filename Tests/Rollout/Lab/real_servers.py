"""Servers from conda-forge and Debian, shipped in a bundle with the libraries that they come with. This needs micromamba."""

from backups import BackupCase
from database_backups import FLEET
from hosts import retarget
from projects import COMMIT

CONDA = "micromamba create --quiet --yes --always-copy --channel conda-forge --prefix $PWD/{0} --relocate-prefix /opt/{0} {1}"
DEBIAN = "apt-get download {1}; for file in *.deb; do dpkg -x $file {0}; rm $file; done"
NGINX = """files:
  config:
    text: |
      daemon off; pid /tmp/pid; events {}
      http {
        access_log off; server { listen 8001; return 200 nginx; }
        client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp;
      }
"""
POSTGRESQL = """user: database
state: {data: 1GiB}
tasks:
  create: {when: before-rollout, run-as: service, script: 'cd /var/lib/postgres; [ -e base ] || /opt/postgres/bin/initdb .'}
"""
# For each service: how to get it, its executable, its arguments, its port, and the rest of its profile.
SERVERS = {
    "web": (CONDA.format("web", "nginx"), "sbin/nginx", "-e, stderr, -c, {file: config}", 8001, NGINX),
    "valkey": (CONDA.format("valkey", "valkey-server"), "bin/valkey-server", "--save, ''", 6379, ""),
    "postgres": (CONDA.format("postgres", "postgresql"), "bin/postgres", "-D, {state: data}", 5432, POSTGRESQL),
    "cache": (DEBIAN.format("cache", "memcached libevent-2.1-7 libsasl2-2"), "usr/bin/memcached", "-l, 127.0.0.1", 11211,
              "environment: {LD_LIBRARY_PATH: /opt/cache/usr/lib/x86_64-linux-gnu}\n"),
    "h2": (CONDA.format("h2", "openjdk") + "; " + DEBIAN.format("h2", "libh2-java"), "bin/java",
           "-cp, /opt/h2/usr/share/java/h2.jar, org.h2.tools.Server, -web", 8082, ""),
}
QUESTIONS = [(8001, r"GET / HTTP/1.0\r\n\r\n", "200 OK"), (6379, r"PING\r\n", "PONG"), (11211, r"version\r\n", "VERSION"),
             (8082, r"GET / HTTP/1.1\r\nHost: localhost:8082\r\n\r\n", "200 OK")]
DIGEST = r"find -L . -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum"


class RealServers(BackupCase):
    def test_five_servers_answer_after_a_deploy_and_an_update(self):
        self.repository("")
        self.write({"fleet.yaml": FLEET["fleet.yaml"].split("secrets:")[0], "payloads/.gitignore": "*\n",
                    "nodes/web1.yaml": FLEET["nodes/web1.yaml"].replace("db, shop", ", ".join(SERVERS))})
        retarget(self.profiles)
        for name, (fetch, executable, arguments, port, rest) in SERVERS.items():
            digest = self.type(f"cd profiles/shop/payloads; {fetch}; cd {name}; {DIGEST}").split()[-2]
            self.write({f"services/{name}.yaml": f"""service: {name}
program: {{server: {{payload: payloads/{name}, executable: {executable}, sha256: {digest}}}}}
command: [{{program: server}}, {arguments}]
ports: {{main: {{tcp: {port}, from: [clients]}}}}
sandbox: {{preset: application}}
health: {{ready: {{tcp: main}}, steady: 0s}}
{rest}"""})
        # The second bundle is partial, so the node reads the libraries of the first release.
        for edit in "imagegen lab up", "sed -i 's/200 nginx/200 again/' profiles/shop/services/web.yaml":
            self.assertNotIn("warning[ND", self.type(f"{edit}; {COMMIT}; imagegen lab deploy shop --yes"))
            for port, question, answer in QUESTIONS:
                self.assertIn(answer, self.on(f"exec 3<>/dev/tcp/127.0.0.1/{port}; printf '{question}' >&3; head -n 1 <&3"))
            self.assertEqual(self.on("/opt/postgres/bin/psql -h 127.0.0.1 -U database postgres -Atc 'select 6 * 7'"), "42")
