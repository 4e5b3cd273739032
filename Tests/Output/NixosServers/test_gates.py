"""`diff` and `review` on services' files and broken modules, and the advice for a root in memory."""

from servers import APP, ServerCase

COMMIT = "git init -q; printf '/out\\n/secrets\\n' >.gitignore; git add -A; git -c user.name=ada -c user.email=ada@example.org commit -qm start"
ROOT_IN_MEMORY = {"layout": "lvm", "device": "/dev/disk/by-id/nvme-a", "size": "512GB", "tmpfs": {"/": "2GiB"},
                  "volumes": {"nix": "40GiB", "data": "rest"}}


class Gates(ServerCase):
    def test_a_file_that_the_system_reads_fails_its_gate(self):
        classes = {"/etc/ssh/authorized_keys.d/ada": "port", "/home/ada/.ssh/authorized_keys": "port", "/etc/polkit-1/rules.d/a.rules": "port",
                   "/etc/sysctl.d/90-app.conf": "reboot", "/etc/modprobe.d/app.conf": "reboot", "/etc/ssh/banner": "content"}
        heavier = {"content": "reload", "port": "reboot", "reboot": "wipe"}
        self.write_node("web", services=["host"])
        for path, kind in classes.items():
            with self.subTest(path):
                self.write_service("host", files={"one": {"path": path, "text": "old\n"}})
                self.build()
                self.type(COMMIT)
                self.write_service("host", files={"one": {"path": path, "text": "new\n"}})
                for command in "diff", "review HEAD":
                    self.type(f"imagegen {command} --fail-on {kind}", 1)
                    self.type(f"imagegen {command} --fail-on {heavier[kind]}")

    def test_review_finds_a_syntax_error_without_nix(self):
        self.write_node("web", module="a = 1;\n b = 2;")
        self.type(COMMIT)
        self.write_node("web", module="a = 1\n b = 2;")
        self.assertIn("web.nix:2: syntax error", self.type("imagegen review HEAD --fail-on error", 1))


class Memory(ServerCase):
    def test_the_advice_for_a_root_in_memory_ends_each_finding(self):
        def check(path, status=0, **settings):
            self.write_service("app", user="app", credentials={"token": {"secret": "token", "path": path}}, **APP)
            self.write_node("web", services=["app"], disk=ROOT_IN_MEMORY, **settings)
            return self.type("imagegen check", status)

        self.write_fleet(secrets={"token": {"kind": "password"}})
        self.assertRegex(check("/etc/app/token", 1), "NX032(?s:.*)change this path to one in /nix/persist/secrets")
        self.assertRegex(check("/nix/persist/secrets/token"), r"note\[NX036\].*machine ID(?s:.*)systemd.machine_id=ID")
        self.assertNotIn("NX03", check("/nix/persist/secrets/token", kernel={"arguments": ["systemd.machine_id=" + "1" * 32]}))

    def test_a_secret_without_a_path_of_its_own_moves_with_the_secrets_directory(self):
        self.write_fleet(secrets={"token": {"kind": "given"}})
        cases = {
            "credential": ({"credentials": {"token": {"secret": "token"}}}, {}),
            "variable": ({"credentials": {"token": {"secret": "token", "path": "/nix/persist/token"}}, "user": "app",
                          "environment": {"TOKEN": {"secret-value": "token"}}}, {}),
            "host key": ({}, {"access": {"host-key-directory": "secrets"}}),
            "console password": ({}, {"access": {"password-hash": {"secret": "token"}}}),
        }
        for name, (service, node) in cases.items():
            with self.subTest(name):
                self.write_service("app", **APP, **service)
                self.write_node("web", services=["app"], disk=ROOT_IN_MEMORY, **node)
                self.assertRegex(self.type("imagegen check", 1), "NX032(?s:.*)set `secrets-directory: /nix/persist/secrets`")
                self.write_node("web", services=["app"], disk=ROOT_IN_MEMORY, **node, **{"secrets-directory": "/nix/persist/secrets"})
                self.assertNotIn("NX032", self.type("imagegen check"))

    def test_a_cluster_configuration_with_a_path_of_its_own_is_told_to_change_it(self):
        def check(path):
            configuration = {"primary": "store", "groups": ["store"], "path": path}
            self.write_fleet(groups={"store": {"service": "store", "voters": voters, "leader": "one"}}, **{"cluster-config": configuration})
            return self.type("imagegen check")

        self.write_service("store", ports={"api": {"tcp": 7000, "from": ["peers"]}, "raft": {"tcp": 7001, "from": ["peers"]}},
                           health={"ready": {"http": "api", "path": "/"}},
                           join={"post": "/members", "to": "leader.api", "address": "raft", "json": {"id": {"node": "name"}}}, **APP)
        voters = ["one", "two", "three"]
        for name in voters:
            self.write_node(name, services=["store"], disk=ROOT_IN_MEMORY | {"device": f"/dev/disk/by-id/nvme-{name}"}, mode="bootstrap",
                            **{"secrets-directory": "/nix/persist/secrets"})
        self.assertRegex(check("/etc/cluster.json"), r"fleet.yaml.*NX032(?s:.*)change this path to one in /nix/persist/secrets")
        self.assertNotIn("NX032", check("/nix/persist/secrets/cluster.json"))
