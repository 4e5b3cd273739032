"""The example of Redis with Sentinel, after a failover and under writes."""

import contextlib
import random
import re

from lab import eventually, figure
from leaks import LeakWatch
from stack_case import StackCase
from stack_clients import Redis, Writer
from witness import works

NODES = {"redis1": "10.77.0.21", "redis2": "10.77.0.22", "redis3": "10.77.0.23"}
REDIS, SENTINEL = 6379, 26379


class RedisCase(StackCase):
    fleet, nodes = "redis", NODES

    def ask(self, address, port, *words, password=None):
        with contextlib.closing(Redis(self.network.connect(address, port))) as connection:
            if port == REDIS:
                connection.ask("auth", password or self.secret("password"))
            return connection.ask(*words)

    def elected(self, address):
        return self.ask(address, SENTINEL, "sentinel", "get-master-addr-by-name", "main")[0]

    def primary(self):
        """Its address, if all servers and sentinels agree on one."""
        with contextlib.suppress(OSError):
            roles = {address: self.ask(address, REDIS, "role") for address in NODES.values()}
            named = {address if role[0] == "master" else role[3] == "connected" and role[1] for address, role in roles.items()}
            named |= {self.elected(address) for address in NODES.values()}
            return len(named) == 1 and named.pop()
        return None

    def deploy_under_writes(self, name, options="", former_password=None):
        def connect():
            connection = Redis(self.network.connect(self.elected(random.choice(list(NODES.values()))), REDIS))
            any(works(connection.ask, "auth", password) for password in (self.secret("password"), former_password))
            return connection

        with Writer(connect, lambda connection, number: connection.ask("sadd", "numbers", number)) as writer:
            said = self.stack.deploy(options)
        self.assertEqual(writer.lost(self.ask(eventually(self.primary), REDIS, "smembers", "numbers")), set())
        figure(f"redis-{name}-writes", len(writer.acknowledged))
        figure(f"redis-{name}-longest-pause-ms", writer.longest_pause_ms)
        return said


class Failover(RedisCase):
    def test_new_values_arrive_and_the_elected_primary_stays(self):
        self.assertEqual(eventually(self.primary), NODES["redis1"])
        eventually(lambda: all(len(self.ask(address, SENTINEL, "sentinel", "replicas", "main")) == 2 for address in NODES.values()))
        self.stack.type("imagegen lab off redis1")
        eventually(lambda: self.elected(NODES["redis2"]) != NODES["redis1"])
        self.stack.type("imagegen lab on redis1")
        primary = eventually(self.primary)
        self.assertNotEqual(primary, NODES["redis1"])
        names = [self.ask(address, SENTINEL, "sentinel", "myid") for address in NODES.values()]

        self.stack.release(("services/redis.yaml", "maxmemory 100mb", "maxmemory 123456789"),
                           ("services/sentinel.yaml", "main 10000", "main 20000"))
        said = self.deploy_under_writes("release")
        self.assertEqual(NODES[re.findall(r"(\w+): switches", said)[-1]], primary)
        self.assertEqual(self.primary(), primary)
        for address, name in zip(NODES.values(), names, strict=True):
            self.assertEqual(self.ask(address, REDIS, "config", "get", "maxmemory"), ["maxmemory", "123456789"])
            watched = self.ask(address, SENTINEL, "sentinel", "master", "main")
            self.assertEqual(watched[watched.index("down-after-milliseconds") + 1], "20000")
            self.assertEqual(self.ask(address, SENTINEL, "sentinel", "myid"), name)


class Passwords(RedisCase):
    def replace(self, name):
        former = self.secret(name)
        self.secret_file(name).unlink()
        self.stack.type("imagegen lab secrets redis")
        self.assertNotEqual(self.secret(name), former)
        return former

    def sentinels_in(self, address):
        """How many have logged in to a server."""
        return len(re.findall(r"name=sentinel-\w+-cmd .*user=replication", self.ask(address, REDIS, "client", "list")))

    def test_1_that_of_the_clients_is_replaced_node_by_node_and_shows_nowhere(self):
        watch = LeakWatch(self.stack)
        self.addCleanup(watch.stopped.set)
        former = self.replace("password")
        self.deploy_under_writes("password", "--secrets-only", former)
        for address in NODES.values():
            with self.assertRaisesRegex(OSError, "WRONGPASS"):
                self.ask(address, REDIS, "ping", password=former)
        watch.stopped.set()
        watch.thread.join()

        def files(directory, pattern):
            return b"".join(path.read_bytes() for path in directory.glob(pattern) if path.is_file())

        def hosts(script):
            return "".join(self.stack.on(node, script) for node in NODES).encode()

        # Each with a word that has to be there, or the search would prove nothing.
        places = {
            "bundles": (files(self.stack.project, "out/.lab/out/redis/*/bundle/*"), "requirepass"),
            "output": (files(self.stack.directory, "said-*"), "switches"),
            "command lines": (b"".join(watch.lines), "redis-server"),
            "units": (hosts("for verb in cat show; do systemctl $verb redis-server redis-sentinel; done"), "imagegen-install"),
            "journals": (hosts("journalctl --output cat"), "redis-server"),
            "public files": (hosts("find /etc/redis /etc/imagegen /var/log /run -type f -perm -004 -size -1024k -exec cat {} +"), "ExecStart")}
        for place, (text, word) in places.items():
            self.assertTrue(word.encode() in text, place)
            self.assertFalse(any(secret.encode() in text for secret in (former, self.secret("password"), self.secret("replication"))), place)

    def test_2_that_of_the_servers_is_replaced_on_all_at_once(self):
        former = self.replace("replication")
        self.deploy_under_writes("replication", "--secrets-only --together redis --together sentinel")
        for address in NODES.values():
            self.assertEqual([works(self.ask, address, REDIS, "auth", "replication", password)
                              for password in (former, self.secret("replication"))], [False, True])
            eventually(lambda address=address: self.sentinels_in(address) == 3)
