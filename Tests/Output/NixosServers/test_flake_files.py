"""What the nodes of a flake share: its hand-written modules, and the facts in fleet.json."""

import json
import re

from servers import APP, ServerCase, mirror, single_disk


class FlakeFiles(ServerCase):
    def modules(self):
        return {str(file.relative_to(self.flake / "modules")) for file in (self.flake / "modules").rglob("*") if file.is_file()}

    def write_different_nodes(self):
        self.write_service("app", ports={"http": {"tcp": 8000, "from": ["peers"]}}, state={"data": {"path": "app"}}, **APP)
        self.write_node("plain")
        self.write_node("web", services=["app"], disk=mirror("web"))
        self.write_node("other", services=["app"], override={"app": {"ports": {"http": {"tcp": 8001}}}})
        self.write_tagged_node("tagged", disk=single_disk("tagged", encryption={"secret": "disk"}))
        self.write_fleet(secrets={"disk": {"kind": "password"}})

    def test_a_flake_has_only_the_modules_that_its_nodes_use(self):
        self.write_node("plain")
        self.build()
        optional = {"closed-ports.nix", "disk-unlock.nix", "disk-wait.nix", "step-switches.nix"}
        self.assertEqual(self.modules() & optional, set())
        self.write_different_nodes()
        self.build()
        self.assertEqual(self.modules() & optional, {"closed-ports.nix", "disk-wait.nix"})
        self.assertEqual(self.type("grep -r -i -l chainfire out/site/flake", 1), "")

    def test_every_module_has_the_files_that_it_reads(self):
        self.write_different_nodes()
        self.build()
        for file in self.flake.rglob("*.nix"):
            for path in re.findall(r"(?m)^[^#\n]*?[\s{(](\.\.?/[\w./-]+\.(?:nix|sh))", file.read_text()):
                self.assertTrue((file.parent / path).exists(), f"{file} reads {path}")

    def test_a_build_of_one_node_writes_the_same_flake(self):
        self.write_different_nodes()
        self.build()
        self.type("cp -a out/site/flake whole; imagegen build plain; diff -r whole out/site/flake; imagegen diff plain --fail-on content")

    def test_a_node_that_is_not_built_again_keeps_its_modules(self):
        self.write_different_nodes()
        self.build()
        self.write_node("tagged")
        self.type("imagegen build plain")
        self.assertLess({"disk-wait.nix", "node-installers.nix"}, self.modules())
        self.type("imagegen build tagged")
        self.assertEqual(self.modules() & {"disk-wait.nix", "node-installers.nix"}, set())

    def test_modules_get_the_ports_and_data_directories_of_each_node(self):
        self.write_different_nodes()
        self.build()
        nodes = json.loads((self.flake / "fleet.json").read_text())["nodes"]
        self.assertEqual({name: (nodes[name]["ports"], nodes[name]["dataDirectories"]) for name in ("plain", "web", "other")},
                         {"plain": ({}, []), "web": ({"app": {"http": {"tcp": 8000}}}, ["/var/lib/app"]),
                          "other": ({"app": {"http": {"tcp": 8001}}}, ["/var/lib/app"])})
