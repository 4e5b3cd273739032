"""What a service's command and files decide in its unit. Tests/Rollout/Lab/behaviour.py runs such units."""

from shop import SERVICE, ShopCase

WAIT = "Wants=network-online.target\nAfter=network-online.target\n"


class Units(ShopCase):
    def units(self, keys: str = "") -> str:
        if keys:
            self.write("profiles/shop/" + SERVICE, "service: shop\n" + keys)
        self.user.commit()
        self.bundle()
        return self.user.run("cd out/shop/web1/units; cat shop.service */imagegen.conf 2>/dev/null || true")

    def test_the_end_of_a_shipped_script_decides_who_gets_the_signal(self) -> None:
        for end, mode in ("serve", "control-group"), ("exec serve", "mixed"):
            self.write("server.py", "#!/usr/bin/env bash\n" + "# It's long.\n" * 500 + end)
            self.assertIn(f"KillMode={mode}\n", self.units())

    def test_an_exec_that_drops_the_rest_is_reported(self) -> None:
        for line, is_reported in ("exec a && b", True), ("a && exec b", False):
            self.units(f"program: {{sh: {{path: /bin/sh}}}}\ncommand: [{{program: sh}}, -c, {line}]")
            self.assertEqual("PR112" in self.said, is_reported)

    def test_a_shell_that_stays_in_a_container_is_reported(self) -> None:
        self.write("Dockerfile", "FROM scratch\n")
        for line, is_reported in ("a && b", True), ("a && exec b", False):
            self.write("profiles/shop/" + SERVICE, f"service: shop\ncontainer: {{build: ../..}}\ncommand: [sh, -c, {line}]")
            self.user.commit()
            self.assertEqual("PR113" in self.user.run("imagegen check"), is_reported)

    def test_a_package_waits_for_the_address_of_its_node(self) -> None:
        file = "files: {{a: {{path: /etc/a, {}}}}}\n".format
        for unit, keys, waits in [
            ("redis", file("text: bind 10.1.0.11"), True),
            ("redis", file("json: {listen: ['http://10.1.0.11:80']}"), True),
            ("redis", "ports: {api: {tcp: 80, from: [clients]}}\nenvironment: {BIND: {address: api}}", True),
            ("redis", file("text: peers 10.1.0.110 110.1.0.11"), False),
            ("ssh", file("text: ListenAddress 10.1.0.11"), False),
            ("router", file("text: id 10.1.0.11") + "unit: {Unit: {Before: network.target}}", False),
        ]:
            with self.subTest(unit=unit, keys=keys):
                self.assertEqual(WAIT in self.units(f"existing-unit: {unit}\n{keys}"), waits)

    def test_a_rollout_asks_a_daemon_at_the_host_of_its_probe(self) -> None:
        self.units("existing-unit: redis\nports: {api: {tcp: 80, from: [clients]}}\nhealth: {ready: {tcp: api, host: {address: lan}}}")
        self.assertEqual([port["addr"] for port in self.manifest()["requires"]["ports"]], ["10.1.0.11"])
