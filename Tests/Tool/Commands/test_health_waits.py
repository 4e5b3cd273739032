"""What `check`, `simulate` and `bringup` know of `SERVICE.healthy`. Tests/Rollout/Lab/health_waits.py runs such waits."""

import json
import re

from small_fleet import DEBIAN, SmallFleetCase

VOTERS = "[n1, n2, n3]"


class WaitCase(SmallFleetCase):
    def write_service(self, name: str, more: str = "", quorum: str = "") -> None:
        """Writes a service with a readiness check, which needs the majority of a group if `quorum` names one."""
        port = 8000 + ord(name[0])
        self.write("service", name, f"""program: {{server: {{path: /usr/bin/{name}}}}}
command: [{{program: server}}]
ports: {{api: {{tcp: {port}, from: [peers, clients]}}}}
health: {{ready: {{tcp: api{quorum and ', quorum: ' + quorum}}}}}
{more}""")

    def write_cluster(self, services: str, groups: dict[str, str]) -> None:
        """Writes three nodes that all run the services, and groups that are named after their services."""
        self.write_fleet(f"{DEBIAN}, mode: bootstrap, services: [{services}]")
        with (self.profiles / "fleet.yaml").open("a") as file:
            print("groups:", *(f"\n  {name}: {{service: {name}, voters: {voters}}}" for name, voters in groups.items()), file=file)
        for number in (1, 2, 3):
            self.write_voter(number)

    def write_voter(self, number: int, more: str = "") -> None:
        self.write("node", f"n{number}", f"addresses: {{lan: 10.10.0.1{number}}}\n{more}")

    def severities(self, code: str) -> set[str]:
        return {finding["severity"] for finding in self.findings(code)}


class OneNode(WaitCase):
    def setUp(self):
        super().setUp()
        self.write_service("store", "start: {estimate: 7s}")
        self.write_service("web", "requires: [store.healthy]")
        self.write_node("services: [store, web]")

    def test_a_wait_ends_the_note_about_a_service_that_may_not_listen_yet(self):
        self.write_service("store")
        self.edit("services/store.yaml", "{program: server}", "{program: server}, --listen, {listen: api}")
        self.write_service("web", "requires: [store]")
        (finding,) = self.findings("GR028")
        self.assertIn("NAME.healthy in `requires`", finding["help"])
        self.write_service("web", "requires: [store.healthy]")
        self.assertEqual(self.findings("GR028"), [])

    def test_the_help_for_ready_offers_a_wait_that_orders_the_boot(self):
        for key in ("requires", "wants", "after"):
            with self.subTest(key):
                self.write_service("web", f"{key}: [store.ready]")
                (finding,) = self.findings("FL051")
                self.edit("services/web.yaml", "store.ready", re.search(r"use (\S+)", finding["help"])[1])
                self.assertNotIn("warning", self.type("imagegen check"))
                self.assertRegex(self.type("imagegen simulate n1"), r"(?m)^\* +12\.0 .* web\.service")

    def test_the_help_for_ready_asks_for_the_check_that_a_wait_needs(self):
        self.edit("services/store.yaml", "ready:", "live:")
        self.assertIn("add `health.ready` to store", self.findings("FL120")[0]["help"])
        self.edit("services/web.yaml", "store.healthy", "store.ready")
        self.assertIn("add `health.ready` to store and use store.healthy", self.findings("FL051")[0]["help"])

    def test_bringup_counts_the_wait(self):
        def milliseconds():
            return json.loads(self.type("imagegen bringup --format json"))["steps"][0]["milliseconds"]

        self.assertEqual(milliseconds(), 8000)
        self.edit("services/web.yaml", ".healthy", "")
        self.assertEqual(milliseconds(), 7000)

    def test_a_wait_has_its_checks_without_first_boot_units(self):
        self.write_node("services: [store, web]\nfirst-boot: {enable: false}")
        self.type("imagegen build n1")
        self.assertIn("store", (self.path / "out/shop/n1/files/etc/imagegen/first-boot.json").read_text())
        self.assertNotIn("cluster-health", self.type("ls out/shop/n1/units"))

    def test_a_service_of_other_nodes_cannot_be_awaited(self):
        self.write_node("services: [web]")
        self.write_voter(2, "services: [store]")
        self.assertIn("only other nodes run store", self.findings("FL121")[0]["message"])
        self.edit("services/web.yaml", "requires", "after")
        self.assertNotIn("warning", self.type("imagegen check"))


class Quorums(WaitCase):
    def test_a_wait_for_a_quorum_of_other_services_is_accepted_and_needs_that_quorum(self):
        self.write_service("store", quorum="store")
        self.write_service("web", "requires: [store.healthy]", quorum="web")
        self.write_cluster("store, web", {"store": VOTERS, "web": VOTERS})
        self.assertEqual(self.findings("FL122"), [])
        self.type("imagegen bringup --only n1 --only n3")
        self.assertRegex(self.type("imagegen bringup --only n1", 1), "store on n1 never becomes ready.*web on n1 waits for it")

    def test_a_wait_for_the_own_quorum_is_refused_until_its_help_is_followed(self):
        self.write_service("store", quorum="web")
        self.write_cluster("store, web", {"web": VOTERS})
        for key, severity in (("after", "warning"), ("wants", "warning"), ("requires", "error")):
            self.write_service("web", f"{key}: [store.healthy]")
            self.assertEqual(self.severities("FL122"), {severity})
        self.assertIn("FL122", self.type("imagegen build n1", 1))
        self.edit("services/web.yaml", "store.healthy", re.search(r"use (\S+)", self.findings("FL122")[0]["help"])[1])
        self.type("imagegen check && imagegen bringup")

    def test_a_chain_of_services_is_refused_only_at_the_wait_that_closes_it(self):
        self.write_service("store", quorum="web")
        self.write_service("cache", "requires: [store.healthy]")
        self.write_service("web", "requires: [cache]")
        self.write_service("report", "requires: [store.healthy]")
        self.write_cluster("cache, report, store, web", {"web": VOTERS})
        self.assertEqual({finding["message"].split()[0] for finding in self.findings("FL122")}, {"cache"})

    def test_a_chain_of_quorums_is_refused(self):
        self.write_service("agent", quorum="web")
        self.write_service("store", "requires: [agent.healthy]")
        self.write_service("cache", quorum="store")
        self.write_service("web", "requires: [cache.healthy]")
        self.write_cluster("agent, cache, store, web", {"store": VOTERS, "web": VOTERS})
        messages = " ".join(finding["message"] for finding in self.findings("FL122"))
        self.assertIn("needs a majority of group store, which needs a majority of group web, which needs web to run", messages)

    def test_only_a_minority_of_the_voters_may_wait_for_their_own_quorum(self):
        self.write_service("store", quorum="web")
        self.write_service("web")
        self.write_cluster("store, web", {"web": VOTERS})
        for number, severities in ((1, set()), (2, {"error"})):
            self.write_voter(number, "override: {web: {requires: [store.healthy]}}")
            self.assertEqual(self.severities("FL122"), severities)
