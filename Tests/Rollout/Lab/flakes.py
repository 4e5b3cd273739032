"""Rollouts of an operator's own git flake, with real etcd. The fleet comes from `init --flake`."""

import contextlib
import json
import re
import signal
import time

import nixos_hosts
from hosts import EQUIPPED
from lab import HERE, NODES, LabCase
from witness import PlainEtcd, Witness

# All that the operator adds to what `init` writes.
TYPED = {
    "fleet.yaml": "groups: {etcd: {service: etcd, voters: [node01, node02, node03]}}\n",
    "services/etcd.yaml": """service: etcd
existing-unit: etcd.service
ports: {client: {tcp: 2379}}
health: {ready: {http: client, path: /health, quorum: etcd}}
""",
} | {f"nodes/{node}.yaml": f"access: {{ssh: {address}}}\nservices: [etcd]\n" for node, address in NODES.items()}
SECRET = "a-secret-beside-the-flake"


class FlakeCase(LabCase):
    """Three machines that run the flake already."""

    fleet, packages = "prod", EQUIPPED

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        lab = cls.lab
        lab.environment |= {f"GIT_{role}_{part}": "ada" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")}
        nixos_hosts.provide_nix(lab)
        # Of the example only etcd's program is used, and imagegen has no installer beside it.
        for node in NODES:
            lab.run(f"cp profiles/prod/payloads/etcd {lab.hosts.root(node)}/opt")
        lab.program("imagegen", 'exec "$LAB/alone/imagegen" "$@"')
        lab.run(f"""install -D "$IMAGEGEN" $LAB/alone/imagegen; rm -r profiles
            cp -r '{HERE}/nixpkgs' $LAB; cp '{HERE}'/own-flake/* .; sed -i "s|NIXPKGS|path:$LAB/nixpkgs|" flake.nix
            git init -q; git add .; {nixos_hosts.NIX} flake lock; git add .; git commit -qm start
            mkdir secrets; echo {SECRET} >secrets/untracked""")
        nixos_hosts.install(lab, ".")
        lab.run("imagegen init profiles/prod --flake .")
        for file, text in TYPED.items():
            with (lab.profiles / file).open("a") as profile:
                profile.write(text)
        offer = re.search(r"^imagegen deploy .*(\n  --pin .*)+", lab.run("imagegen deploy prod", 1), re.MULTILINE)
        lab.run(offer[0])
        lab.run("git add profiles secrets/prod/known_hosts; git commit -qm fleet")

    def setUp(self) -> None:
        self.addCleanup(self.lab.run, "git reset -q --hard; rm -rf ../other")
        self.lab.wait_until_well()

    def commit(self, options: str = "", restarts: bool = True) -> str:
        trigger = f"systemd.services.etcd.restartTriggers = [ {time.time_ns()} ];" if restarts else ""
        (self.lab.project / "change.nix").write_text(f"{{ name, ... }}: {{ {trigger} {options} }}")
        return self.lab.run("git commit -qam change; git rev-parse --short=12 HEAD").strip()

    def systems(self) -> list[str]:
        return nixos_hosts.systems(self.lab)

    def each(self, script: str) -> list[str]:
        return [self.lab.on(node, script) for node in NODES]

    def restarted(self, since: list[str]) -> int:
        return len(set(self.invocations()) - set(since))

    def invocations(self) -> list[str]:
        return self.each("systemctl show -p InvocationID etcd")

    @contextlib.contextmanager
    def majority(self):
        witness = Witness(PlainEtcd(), NODES.values(), 2379)
        try:
            yield
        finally:
            witness.stop()
        self.assertGreaterEqual(witness.fewest, 2)
        self.assertTrue(witness.written)
        self.lab.wait_until_well()
        self.assertEqual(witness.lost(NODES["node01"]), set())


class Rollouts(FlakeCase):
    def test_a_few_typed_lines_roll_the_flake_out_and_back(self) -> None:
        lab = self.lab
        self.assertLessEqual("".join(TYPED.values()).count("\n"), 15)
        before, started, keys = self.systems(), self.invocations(), [lab.fingerprint(node) for node in NODES]
        commit = self.commit()
        with self.majority():
            self.assertIn("3 nodes updated", lab.deploy())
        self.assertEqual(self.restarted(started), 3)
        self.assertFalse(set(before) & set(self.systems()))
        self.assertIn("nothing to do", lab.run("git commit -qm empty --allow-empty; imagegen deploy prod --yes"))
        self.assertRegex(lab.run("imagegen status prod"), rf"(?s)3 of 3 voters ready.*commit {commit}\n")
        lab.on("node01", "mount -t tmpfs -o ro none /boot")
        self.assertIn("/boot is read-only", lab.run("imagegen status node01 --fail-on warning", 1))
        lab.on("node01", "umount /boot")
        self.assertRegex(lab.run("imagegen history"), rf"deploy .* {commit} .* done")
        self.assertEqual(lab.run("imagegen run node03 -c 'uname -n'"), "node03\n")
        self.assertRegex(lab.run("imagegen logs node03 -n 1"), r"^\S+Z node03 ")
        self.assertRegex(lab.run("imagegen rollback prod 0123abc", 1),
                         r"RO040.* only \w{8} \(no rollout recorded\)\n  help: run `imagegen rollback prod`")

        self.assertEqual(self.each("find /etc /usr/local /var/lib /run -name imagegen-install -o -path /etc/imagegen"), [""] * 3)
        self.assertEqual([lab.fingerprint(node) for node in NODES], keys)
        self.assertEqual(lab.run(f"cd $LAB/nix/nix/store; find . -name .git -o -name out; ! grep -rl {SECRET} ."), "")
        self.assertEqual(lab.run("git status --porcelain; ls secrets/prod"), "?? secrets/untracked\nknown_hosts\n")

        with self.majority():
            lab.run("echo broken >flake.nix; imagegen rollback prod --yes; git checkout -q flake.nix")
        self.assertEqual(self.systems(), before)
        self.assertIn("RO041", lab.run("imagegen deploy prod --dry-run"))

    def test_a_unit_that_no_profile_names_stops_the_rollout_at_the_first_node(self) -> None:
        for policy in ("", 'serviceConfig = { Restart = "always"; RestartSec = 10; };'):
            with self.subTest(policy):
                before, started = self.systems(), self.invocations()
                self.commit(f'systemd.services.web = {{ script = "exit 1"; {policy} }};')
                with self.majority():
                    said = self.lab.deploy(status=1)
                self.assertRegex(said, r"RO020.*web\.service")
                self.assertNotIn("--last", said)
                self.assertEqual(self.systems(), before)
                self.assertEqual(self.restarted(started), 1)
                self.assertEqual(self.each("systemctl is-active web"), ["active"] * 3)

    def test_a_daemon_that_is_dead_but_has_not_failed_stops_the_rollout_too(self) -> None:
        for change, cause in (('serviceConfig.ExecStart = "bin/web"', "cannot load"), ('script = "exit 0"', "no longer does")):
            with self.subTest(change):
                before = self.systems()
                self.commit(f"systemd.services.web.{change};", restarts=False)
                self.assertRegex(self.lab.deploy(status=1), rf"RO020.*web\.service.*{cause}")
                self.assertEqual(self.systems(), before)
                self.assertEqual(self.each("systemctl is-active web"), ["active"] * 3)

    def test_the_plan_says_what_a_switch_leaves_undone(self) -> None:
        self.commit('environment.etc.note.text = "new";', restarts=False)
        said = self.lab.run("imagegen deploy prod --dry-run")
        self.assertEqual(said.count("its dry run restarts nothing"), 3)
        self.assertNotIn("--reboot", said)
        self.commit('boot.kernelParams = [ "quiet" ];')
        said = self.lab.run("imagegen deploy prod --dry-run")
        self.assertIn("no node reboots unless you add --reboot needed", said)
        self.assertNotIn("restarts nothing", said)
        self.assertNotIn("no node reboots", self.lab.run("imagegen deploy prod --reboot needed --dry-run"))

    def test_the_command_after_a_repair_includes_the_repaired_node(self) -> None:
        self.commit()
        self.lab.on("node03", "systemctl stop etcd")
        self.addCleanup(self.lab.on, "node03", "systemctl start etcd")
        for word in ("node03", "prod/node03"):
            self.assertIn("repair node03, then run `imagegen deploy prod`", self.lab.run(f"imagegen deploy prod --without {word}", 1))


class Operators(FlakeCase):
    def test_a_second_operator_waits_for_the_lease_and_has_to_pull(self) -> None:
        lab, other = self.lab, "cd ../other; imagegen deploy prod"
        lab.run("git clone -q . ../other")
        commit = self.commit()
        first = lab.start("imagegen deploy prod --yes").until("all services ready").signal(signal.SIGSTOP)
        self.assertIn("is held by the rollout", lab.run(other + " --yes", 3))
        first.signal(signal.SIGCONT).end()
        deployed = self.systems()
        self.assertRegex(lab.run(other + " --yes", 1), rf"error\[RO071\].*{commit}")
        self.assertIn("warning[RO071]", lab.run(other + " --skip ND039 --dry-run"))
        self.commit()
        self.assertNotIn("RO071", lab.run("git -C ../other pull -q; " + other + " --dry-run"))
        shallow = "rm -rf ../other; git clone -q --depth 1 file://$PWD ../other; " + other + " --dry-run"
        # A shallow clone still knows the parent of its only commit.
        self.assertNotIn("RO071", lab.run(shallow))
        self.commit()
        self.assertIn("too little history", lab.run(shallow))
        self.assertEqual(self.systems(), deployed)

    def test_a_rollback_to_a_commit_covers_the_nodes_that_it_left_alone(self) -> None:
        states = []
        for text in ('"first"', 'if name == "node01" then "second" else "first"', '"third"'):
            commit = self.commit(f"environment.etc.note.text = {text};", restarts=False)
            self.lab.deploy()
            states.append((commit, self.systems()))
        self.assertRegex(self.lab.run("imagegen rollback prod 0123abc --yes", 1), rf"RO040.*\(commit {states[0][0]}\)")
        self.assertRegex(self.lab.run("imagegen history"), rf"kept for a rollback: .*\(commit {states[1][0]}\)")
        self.assertIn("is not a node, a version or a commit's hash", self.lab.run("imagegen rollback prod HEAD~1", 2))
        self.lab.run(f"imagegen rollback prod {states[1][0][:7]} --yes")
        self.assertEqual(self.systems(), states[1][1])
        self.assertIn("1 node returned", self.lab.run("imagegen rollback prod --yes"))
        self.assertEqual(self.systems(), states[0][1])

    def test_a_probe_asks_the_host_that_it_names(self) -> None:
        self.lab.edit("services/etcd.yaml", r"(?s)2379.*", "2380}}\nhealth: {ready: {http: client, path: /version}}\n")
        with (self.lab.profiles / "nodes/node02.yaml").open("a") as profile:
            profile.write(f"override: {{etcd: {{health: {{ready: {{host: {NODES['node02']}}}}}}}}}\n")
        status = json.loads(self.lab.run("imagegen status prod --format json", 1))
        self.assertEqual([node["ready"] for node in status["nodes"]], [False, True, False])

    def test_each_kind_of_probe_tells_ready_from_not_ready(self) -> None:
        http = "http: client, path: /health"
        for probe, right, wrong in [
            ("tcp: %s", "client", "closed"),
            (http + ", json: {health: %s}", "true", "false"),
            (http + """, body: '{"health":"%s"}'""", "true", "false"),
            ("http: client, path: /none, status: [%s]", "404", "200"),
            ("http: client, path: /version, headers: {Host: %s}", "etcd.example", "'not a host'"),
            ("""command: [/usr/bin/test, "it's $(id)", %s, "it's $(id)"]""", "'='", "'!='"),
        ]:
            for value, status in ((right, 0), (wrong, 1)):
                with self.subTest(probe % value):
                    self.lab.edit("services/etcd.yaml", r"(?s)2379.*",
                                  "2379}, closed: {tcp: 2399}}\nhealth: {ready: {" + probe % value + "}}\n")
                    self.assertEqual(self.lab.run("imagegen status prod", status).count("is not ready: etcd"), 3 * status)

    def test_a_wrong_probe_does_not_free_all_voters_to_restart(self) -> None:
        before, started = self.systems(), self.invocations()
        self.commit()
        with self.majority():
            self.lab.edit("services/etcd.yaml", "/health", "/helth")
            self.assertRegex(self.lab.deploy("--confirm-within 30", 1), "RO020.*/helth: 404")
            self.lab.run("git reset -q --hard")
        self.assertEqual((self.systems(), self.restarted(started)), (before, 1))

    def test_a_task_runs_before_the_update(self) -> None:
        self.lab.edit("services/etcd.yaml", r"\Z", "tasks: {note: {script: readlink /run/current-system >/run/seen, when: before-update}}\n")
        before = self.systems()
        self.commit()
        self.lab.run("imagegen deploy node01 --yes")
        self.assertEqual(self.lab.on("node01", "cat /run/seen"), before[0])


class Refusals(FlakeCase):
    def refused(self, pattern: str) -> str:
        """What `deploy` says, which has changed neither a node nor the checkout."""
        def state() -> tuple:
            return self.systems(), self.invocations(), self.lab.run("git status --porcelain; git diff")

        before = state()
        said = self.lab.deploy(status=1)
        self.assertRegex(said, pattern)
        self.assertEqual(state(), before)
        return said

    def test_one_configuration_does_not_evaluate(self) -> None:
        self.commit('environment.etc.note.text = if name == "node01" then { }.typo else "";')
        self.refused(r"node01 has no system to deploy: nix eval failed\n(  \|.*\n)*  \|.*attribute 'typo' missing\n  \|.*change.nix:1")

    def test_a_module_is_not_tracked(self) -> None:
        self.commit("imports = [ ./new.nix ];")
        self.lab.run("echo '{ }' >new.nix")
        self.addCleanup(self.lab.run, "rm new.nix")
        self.refused("Nix does not see new.nix")

    def test_a_warning_of_nix_is_in_the_plan_once(self) -> None:
        self.commit('environment.etc.note.text = builtins.trace "services.old has been renamed" "x";', restarts=False)
        self.assertEqual(self.lab.run("imagegen deploy prod --dry-run").count("services.old"), 1)
        found = json.loads(self.lab.run("imagegen deploy prod --dry-run --format json"))["diagnostics"]
        self.assertIn("Nix says of node01, node02, node03: trace: services.old has been renamed", [each["message"] for each in found])
        self.lab.run("git reset -q --hard HEAD~")

    def test_a_package_comes_from_the_cache_that_the_flake_names_if_nix_accepts_that(self) -> None:
        lab, nix = self.lab, nixos_hosts.NIX
        (lab.project / "stamp.nix").write_text('derivation { name = "stamp"; system = "x86_64-linux"; builder = "/bin/busybox"; args = '
                                               '[ "sh" "-c" "/bin/busybox mkdir $out; /bin/busybox date +%s%N >$out/stamp" ]; }')
        stamp = lab.run(f"""nix-store --generate-binary-cache-key own $LAB/cache.key $LAB/cache.pub; {nix} build -f stamp.nix --no-link
            path=$({nix} eval -f stamp.nix --raw outPath); {nix} copy --to "file://$LAB/cache?secret-key=$LAB/cache.key" $path
            sed -i "s|^  inputs|  nixConfig = {{ extra-substituters = [ \\"file://$LAB/cache\\" ]; extra-trusted-public-keys = [ \\"$(<$LAB/cache.pub)\\" ]; }};\\n&|" flake.nix
            git add stamp.nix; cp $LAB/nix$path/stamp $LAB/stamp; {nix} store delete $path; echo $path""").split()[-1]
        self.commit("environment.systemPackages = [ (import ./stamp.nix) ];", restarts=False)
        lab.run("NIX_SETTING=$'accept-flake-config = true\\nsubstitute = true' imagegen deploy prod/node01 --dry-run")
        self.assertEqual(lab.on("node01", f"cat {stamp}/stamp"), (lab.directory / "stamp").read_text().strip())
        self.assertRegex(lab.run("imagegen deploy prod/node02 --dry-run; git reset -q --hard HEAD~"), "RO072.*untrusted flake configuration")

    def test_a_system_does_not_build(self) -> None:
        self.commit("""environment.systemPackages = [ (derivation {
            name = "bad"; system = "x86_64-linux"; builder = "/bin/busybox"; args = [ "cat" "no-source" ]; }) ];""")
        self.refused(r"nix build failed\n(  \|.*\n)*  \|.*can't open 'no-source'")

    def test_a_configuration_is_missing(self) -> None:
        self.commit()
        self.lab.edit("nodes/node03.yaml", r"\Z", "configuration: Old.one\n")
        self.refused(r"node03 has no system.*\n  \| error: flake .* does not provide attribute .*Old.one")

    def test_the_lock_is_outdated_or_missing(self) -> None:
        self.commit()
        for script in ("""sed -i '/inputs.nixpkgs/{p;s/inputs.nixpkgs/inputs.more/}' flake.nix""", "git rm -q flake.lock"):
            self.lab.run("git reset -q --hard; " + script)
            said = self.refused(r"\| +error: .*requires lock file changes(.*\n)+  help: run `nix flake lock`")
            self.assertEqual(said.count("RO011"), 1)

    def test_the_system_is_for_another_machine(self) -> None:
        self.commit()
        self.lab.edit("nodes/node03.yaml", r"\Z", "configuration: node01\n")
        self.refused("a machine named node03, but its configuration is for node01")
        self.lab.run("imagegen deploy prod --skip ND005 --dry-run; git reset -q --hard; sed -i s/x86_64/aarch64/ flake.nix")
        self.refused("architecture x86_64, but its configuration is for aarch64-linux")

    def test_an_existing_unit_is_misspelt(self) -> None:
        self.commit()
        self.lab.edit("services/etcd.yaml", "etcd.service", "ectd.service")
        self.refused("ectd.service")
        self.assertIn("ectd.service", self.lab.run("imagegen status prod", 1))
