"""What can go wrong during a rollout. Each test ends with the command that imagegen offers, and with the checks of EtcdCase."""

import os
import re
import signal
import time

import etcd
from lab import NODES, eventually
from leaks import LeakWatch

# node02 changes first, then node03, then the leader node01.
DEPLOY = "exec imagegen deploy etcd --yes"
SOON = "--confirm-within 40"


class FaultCase(etcd.EtcdCase):
    def setUp(self):
        super().setUp()
        self.old, self.before = self.lab.versions(), self.starts()
        self.new = self.lab.release()

    def assert_untouched(self):
        self.assertEqual((self.lab.versions(), self.starts()), (self.old, self.before))

    def assert_updated(self, *nodes):
        expected = [self.new if node in (nodes or NODES) else old for node, old in zip(NODES, self.old, strict=True)]
        self.assertEqual(self.lab.versions(), expected)

    def refused(self, *texts, options="", status=1):
        said = self.lab.deploy(options, status)
        for text in texts:
            self.assertIn(text, said)
        self.assert_untouched()
        return said

    def finish(self, said, word="deploy"):
        self.lab.follow(said, word)
        self.assert_updated()

    def resume(self):
        said = self.lab.deploy("--resume")
        self.assert_updated()
        return said

    def kill_in(self, program):
        """Kills the operator while node02 runs a program for it."""
        path = f"/usr/local/bin/{program}"
        self.lab.on("node02", f"cat >{path}; chmod +x {path}", text=f'#!/bin/sh\nrm $0; sleep 3; exec /bin/{program} "$@"\n')
        run = self.lab.start(DEPLOY)
        eventually(lambda: not self.lab.on("node02", f"ls {path}", check=False))
        run.kill()

    def switched(self, options=""):
        """A run at the moment at which node02 has the new release, unconfirmed."""
        run = self.lab.start(f"{DEPLOY} {options}").until("node02: switches")
        eventually(lambda: self.lab.on("node02", "systemctl show -P SubState imagegen-deploy") == "exited"
                   and self.lab.on("node02", "cat /etc/imagegen/unconfirmed", check=False))
        return run

    def wait_until_back(self):
        eventually(lambda: (state := self.lab.state("node02"))["version"] == self.old[1] and not state["running"])


class Operator(FaultCase):
    def test_01_killed_while_asking(self):
        self.kill_in("uname")
        self.assert_untouched()
        self.assertNotIn("heldBy", self.lab.state("node02"))

    def test_02_killed_while_copying(self):
        # A small bundle is sent again from its start.
        ballast = "".join(f"  ballast{number}: {{text: x{os.urandom(30_000).hex()}}}\n" for number in range(10))
        self.lab.edit("services/etcd.yaml", "\nfiles:\n", "\nfiles:\n" + ballast)
        path = "/usr/local/bin/dd"
        self.lab.on("node02", f"cat >{path}; chmod +x {path}", text='#!/bin/sh\nhead -c 3000 | /bin/dd "$@"; sleep 5\n')
        self.addCleanup(self.lab.on, "node02", f"rm {path}")
        run = self.lab.start(DEPLOY).until("node02: gets release")
        eventually(lambda: self.lab.on("node02", "find .cache/imagegen -size 3000c"))
        run.kill()
        self.lab.on("node02", f"cat >{path}", text='#!/bin/sh\necho "$*" >/run/copied; exec /bin/dd "$@"\n')
        self.assert_untouched()
        self.resume()
        self.assertIn("seek=3000 ", self.lab.on("node02", "cat /run/copied"))

    def test_02_killed_while_copying_a_small_bundle(self):
        self.kill_in("dd")
        self.assert_untouched()
        self.resume()

    def test_03_killed_while_staging(self):
        self.kill_in("tar")
        self.assert_untouched()
        self.resume()

    def test_04_killed_during_a_switch_and_resumed_in_time(self):
        run = self.lab.start(DEPLOY).until("node02: switches")
        eventually(lambda: self.lab.on("node02", "systemctl show -P SubState imagegen-deploy") == "running")
        run.kill()
        self.resume()
        self.lab.roll_back()
        self.assertEqual(self.lab.versions(), self.old)

    def test_05_killed_at_the_health_gate_the_node_goes_back(self):
        self.switched(SOON).kill()
        self.wait_until_back()
        self.resume()

    def test_06_killed_between_two_nodes(self):
        self.lab.start(DEPLOY).until("node02: all services ready").kill()
        started = self.starts()[1]
        self.assertIn("unchanged: node02", self.resume())
        self.assertEqual(self.starts()[1], started)

    def test_06_ctrl_c_finishes_the_node_that_is_changing(self):
        said = self.lab.start(DEPLOY).until("node02: switches").signal(signal.SIGINT).end(1)
        self.assertIn("stopping after node02", said)
        self.assert_updated("node02")
        self.assertNotIn("heldBy", self.lab.state("node01"))
        self.finish(said, "--resume")

    def test_13_two_operators_with_one_node_each(self):
        first = self.lab.start("exec imagegen deploy node02 --yes").until("gets release").signal(signal.SIGSTOP)
        said = self.lab.run("imagegen deploy node03 --yes --out 'other out'", 3)
        self.assertRegex(said, r"node03 is held by the rollout \S+@\S+ since 20.*\n.*expires in \d+ s")
        first.signal(signal.SIGCONT).end()
        self.lab.follow(said)
        self.assert_updated("node02", "node03")

    def test_14_the_first_operators_machine_is_gone(self):
        self.lab.start(f"{DEPLOY} --out lost --confirm-within 15").until("gets release").kill()
        said = self.refused("RO008", status=3)
        eventually(lambda: all("heldBy" not in self.lab.state(node) for node in NODES))
        self.finish(said)

    def test_16_the_operators_clock_is_off(self):
        self.lab.run("faketime --exclude-monotonic '+400 days' imagegen deploy etcd --yes")
        self.assert_updated()

    def test_28_built_again_during_the_run_and_before_resuming(self):
        run = self.lab.start(DEPLOY).until("node02: switches").signal(signal.SIGSTOP)
        later = self.lab.release()
        self.lab.run("imagegen build etcd")
        run.signal(signal.SIGCONT).until("node03: all services ready").kill()
        self.assert_updated("node02", "node03")
        said, self.new = self.lab.deploy("--resume", 1), later
        self.assertIn("was built again", said)
        self.finish(said)

    def test_29_a_certificate_is_missing_or_expires_soon(self):
        self.lab.run("rm secrets/etcd/node02/node02-peers.crt")
        said = self.refused("RO007]: node02 needs secrets")
        self.lab.edit("fleet.yaml", "peers: {", "peers: {leaf-days: 20, ")
        self.lab.follow(said, "secrets")
        self.finish(said)
        self.lab.edit("fleet.yaml", "leaf-days: 20, ", "")
        later = "faketime --exclude-monotonic '+15 days' imagegen"
        self.assertRegex(self.lab.run(f"{later} deploy etcd"), r"(?s)warning\[CE035\].*run `imagegen secrets`")
        self.assertIn("RO023]: node02", self.lab.run(f"{later} status etcd"))

    def test_the_watches_find_a_planted_secret_and_a_deleted_write(self):
        watch = LeakWatch(self.lab)
        watch.secrets = lambda: ["planted-secret"]
        self.lab.on("node02", "echo planted-secret | tee /run/planted | systemd-cat; sleep 2; journalctl --sync; true")
        self.lab.run("echo planted-secret")
        self.assertEqual(watch.places(), ["command line", "file on node02", "journal of node02", "output"])
        self.assertGreater(len(self.leaks.secrets()), 8)
        self.witness.stop()
        number = min(self.witness.written)
        self.etcd.call(etcd.FIRST, "kv/deleterange", 30, key=f"{self.etcd.prefix}{number}")
        self.assertEqual(self.witness.lost(etcd.FIRST), {number})
        self.witness.written.remove(number)


class Access(FaultCase):
    def test_07_the_host_key_has_changed(self):
        pinned = self.lab.fingerprint("node02")
        self.lab.on("node02", "cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key; systemctl restart ssh")
        said = self.refused("RO003", pinned, self.lab.fingerprint("node02"))
        self.assertNotIn("does not answer", said)
        self.assertIn("3 nodes in 3 steps", self.lab.follow(said, "--pin"))

    def test_08_no_key_is_pinned(self):
        self.lab.run("sed -i /node02/d secrets/etcd/known_hosts")
        self.refused("RO002")
        self.assertIn("3 nodes in 3 steps", self.lab.pin("node02"))

    def test_09_another_node_is_behind_the_address(self):
        self.lab.on("node03", "ip address add 10.77.0.99/24 dev eth0")
        self.lab.edit("nodes/node02.yaml", "ssh: 10.77.0.12", "ssh: 10.77.0.99")
        self.lab.run("cp secrets/etcd/known_hosts pins; sed -i 's/^10.77.0.12,/10.77.0.99,/' secrets/etcd/known_hosts")
        self.refused("RO003")
        self.refused("belongs to etcd/node03", options=f"--pin node02={self.lab.fingerprint('node03')}")
        self.lab.edit("nodes/node02.yaml", "ssh: 10.77.0.99", "ssh: 10.77.0.12")
        self.lab.run("cp pins secrets/etcd/known_hosts")

    def test_10_another_fleets_node_is_behind_the_address(self):
        self.lab.run("""cp -r profiles/etcd other; sed -i 's/name: etcd/name: other/' other/fleet.yaml
            imagegen secrets other --profiles other; cp secrets/etcd/known_hosts secrets/other""")
        # As on a node that was installed by hand.
        self.lab.on("node02", "rm /etc/imagegen/node; touch /run/before")
        for options in ("", "--secrets-only"):
            said = self.lab.run(f"imagegen deploy other --profiles other --yes {options}", 1)
            self.assertIn("node02 is reached at a machine that belongs to etcd/node02", said)
        self.assertEqual(self.lab.on("node02", "find /run /root/.cache /etc/imagegen -maxdepth 1 -newer /run/before -path '*imagegen*'"), "")

    def test_17_sudo_asks_for_a_password(self):
        self.lab.on("node02", """useradd -m -p '*' admin7; cp -r /root/.ssh /home/admin7; chown -R admin7 /home/admin7
            echo 'admin7 ALL=(root) ALL' >/etc/sudoers.d/admin7""")
        self.lab.edit("nodes/node02.yaml", "user: root", "user: admin7")
        line, path = re.search(r"add `(.*)` to (\S+)", self.refused("RO004")).groups()
        self.lab.on("node02", f"cat >{path}", text=line + "\n")
        self.lab.deploy()
        self.assert_updated()

    def test_a_command_that_exits_as_ssh_does_is_no_lost_connection(self):
        self.assertIn("RO024]: node02 failed in the command", self.lab.run("imagegen run node02 -c 'exit 255'", 1))

    def test_30_a_member_that_runs_is_not_installed(self):
        disk = "/dev/disk/by-id/virtio-two"
        before = self.lab.on("node02", f"mkdir -p /dev/disk/by-id; head -c 2M /dev/urandom >{disk}; sha256sum {disk}")
        self.lab.run(f"""cp -r profiles/etcd formed; sed -i 's/formed: false/formed: true/' formed/fleet.yaml
            echo 'disk: {{layout: lvm, device: {disk}, serial: two, size: 40GiB, volumes: {{root: rest}}}}' >>formed/nodes/node02.yaml""")
        pin = self.lab.fingerprint("node02")
        install = f"$IMAGEGEN install --yes --wipe two --profiles formed --out formed-out --pin node02={pin}"
        self.assertIn("node02 runs an installed system", self.lab.run(f"{install} node02", 1))
        self.assertIn("one node at a time", self.lab.run(f"{install} etcd", 1))
        self.assertIn("--all", self.lab.run(f"{install} --all", 2))
        self.lab.on("node03", "systemctl stop etcd")
        self.assertIn("node02 cannot be spared", self.lab.run(f"{install} node02", 1))
        self.lab.on("node03", "systemctl start etcd")
        self.assertEqual(self.lab.on("node02", f"sha256sum {disk}"), before)


class Node(FaultCase):
    def fill_disk(self, node):
        """Moves the releases to a file system of their own, which `df` finds full."""
        self.lab.on(node, """set -e; mountpoint -q /var/lib/imagegen || {
            mount -t tmpfs -o size=400m,mode=755 none /mnt; cp -a /var/lib/imagegen/. /mnt; mount --bind /mnt /var/lib/imagegen; }
            ! cat /dev/zero >/var/lib/imagegen/filler 2>/dev/null""")

    def free_disk(self, node):
        self.lab.on(node, """set -e; rm /mnt/filler; umount -l /var/lib/imagegen; rm -r /var/lib/imagegen/*
            cp -a /mnt/. /var/lib/imagegen; umount -l /mnt""")

    def test_11_the_disk_of_the_second_node_is_full(self):
        self.fill_disk("node03")
        said = self.refused("node03", "ND015")
        self.free_disk("node03")
        self.finish(said)

    def test_12_the_disk_fills_up_between_staging_and_the_switch(self):
        run = self.lab.start(DEPLOY).until("node02: switches").signal(signal.SIGSTOP)
        self.lab.on("node03", """set -e; mount -t tmpfs -o size=4m,mode=755 none /mnt; cp -a /etc/imagegen/. /mnt
            mount --bind /mnt /etc/imagegen; ! cat /dev/zero >/mnt/filler 2>/dev/null""")
        said = run.signal(signal.SIGCONT).end(1)
        self.assertIn(f"and still runs release {self.old[2]}", said)
        self.assert_updated("node02")
        self.lab.on("node03", "umount -l /etc/imagegen /mnt")
        self.finish(said)

    def test_18_a_node_is_down(self):
        self.lab.hosts("cut", "node03")
        counting = self.lab.program("ssh", '[ "$1" = -G ] || echo "$*" >>"$LAB/ssh"; exec /usr/bin/ssh "$@"')
        said = self.refused("RO001]: node03", status=3)
        counting.unlink()
        self.assertEqual((self.lab.directory / "ssh").read_text().count(f"-- {etcd.THIRD}"), 1, "it is waited for once")
        self.refused("RO005", "node03 is down", options="--without node03")
        self.lab.hosts("mend", "node03")
        self.lab.wait_until_well()
        self.finish(said)

    def test_19_a_node_goes_down_during_a_wave(self):
        run = self.switched(SOON)
        self.lab.on("node01", "systemctl stop etcd")
        said = run.end(1)
        self.assertIn("node03 cannot be spared", said)
        self.assert_updated("node02")
        self.finish(said, "--resume")

    def test_20_a_file_was_changed_by_hand(self):
        self.lab.on("node03", "echo >>/etc/etcd/config.json")
        self.finish(self.refused("RO009", "config.json"), "--skip ND041")

    def test_21_an_installation_by_hand_was_killed(self):
        self.lab.run(f"imagegen build etcd; cp out/etcd/node02/bundle/*.tar {self.lab.hosts.root('node02')}/root/new.tar")
        killer = '#!/bin/sh\n/bin/systemctl "$@" || exit\n[ "$1" != stop ] || { rm $0; kill -9 $PPID; }\n'
        self.lab.on("node02", """cat >/usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl
            ! imagegen-install install new.tar --skip ND035""", text=killer)
        said = self.lab.run("imagegen status etcd", 1)
        self.assertIn("node02 has an interrupted installation", said)
        self.finish(said.partition("RO025")[2])

    def test_27_the_node_reboots_while_unconfirmed(self):
        self.switched(SOON).kill()
        self.lab.power_cycle("node02")
        self.assertIn("unconfirmed", self.lab.state("node02"))
        self.wait_until_back()
        self.resume()

    def test_a_failed_second_service_does_not_let_all_voters_restart_together(self):
        (self.lab.profiles / "services/extra.yaml").write_text(
            "service: extra\nprogram: {main: {path: /bin/sleep}}\ncommand: [{program: main}, infinity]\n")
        self.lab.edit("roles/server.yaml", r"\[etcd", "[extra, etcd")
        self.lab.deploy()
        for node in NODES:
            self.lab.on(node, "systemctl stop extra")
        self.lab.release()
        self.assertIn("3 nodes in 3 steps", self.lab.deploy())


class Release(FaultCase):
    def fails(self, *texts, options=SOON):
        said = self.lab.deploy(options, 1)
        for text in texts:
            self.assertIn(text, said)
        return said

    def locks_out(self, start, stop):
        self.add_saboteur(start, stop)
        said = self.fails("node02 failed", f"it rolled back to release {self.old[1]}")
        self.assertEqual((self.lab.versions(), self.starts()[::2]), (self.old, self.before[::2]))
        self.assertNotIn("--last", said)
        self.lab.roll_back()

    def test_22_health_flaps(self):
        flapping = "ready: {command: [/bin/sh, -c, 'rm /run/flap || ! touch /run/flap'], quorum: etcd}"
        self.lab.edit("services/etcd.yaml", r"ready: \{.*", flapping)
        said = self.fails("not steady")
        self.assertEqual(self.lab.versions(), self.old)
        self.restore_service()
        self.finish(said)

    test_23_the_release_never_lives = etcd.Basics.test_a_release_that_never_lives_goes_back_and_shows_its_journal

    def test_24_the_canary_is_healthy_and_the_second_node_is_not(self):
        self.lab.edit("services/etcd.yaml", r"ready: \{.*", "ready: {command: [/bin/grep, node03, /etc/hostname], quorum: etcd}")
        said = self.fails("node02 failed", options=f"{SOON} --canary node03")
        self.assert_updated("node03")
        self.lab.follow(said, "--last")
        self.assertEqual(self.lab.versions(), self.old)

    def add_saboteur(self, start, stop):
        """A service of the new release, which does its damage for as long as that is active."""
        (self.lab.profiles / "services/saboteur.yaml").write_text(f"""service: saboteur
program: {{main: {{path: /bin/sleep}}}}
command: [{{program: main}}, infinity]
unit: {{Service: {{ExecStartPost: "+/bin/sh -c '{start}'", ExecStopPost: "+/bin/sh -c '{stop}'"}}}}
""")
        self.lab.edit("roles/server.yaml", r"\[etcd", "[saboteur, etcd")
        self.addCleanup(self.lab.edit, "roles/server.yaml", "saboteur, ", "")

    def test_25_the_release_takes_away_the_network(self):
        self.locks_out("ip link set eth0 down", "ip link set eth0 up; ip route replace default via 10.77.0.1")

    def test_25_the_release_closes_the_firewall(self):
        self.lab.on("node02", "cat >/run/closed.nft",
                    text="table ip closed {\n chain input { type filter hook input priority 0; policy drop; iif lo accept; }\n}\n")
        self.locks_out("nft -f /run/closed.nft", "nft delete table ip closed")

    def test_25_the_release_stops_sshd(self):
        self.locks_out("systemctl stop ssh", "systemctl start ssh")

    def test_26_the_node_goes_back_and_stays_back_while_all_its_peers_are_away(self):
        self.fewest = 0
        run = self.switched(SOON)
        for node in NODES:
            self.lab.hosts("cut", node)
        self.wait_until_back()
        said = run.end(3)
        time.sleep(20)
        self.assertEqual(self.lab.versions(), self.old)
        for node in NODES:
            self.lab.hosts("mend", node)
        self.lab.wait_until_well()
        self.lab.follow(said, "status")
        self.resume()

    def test_a_group_changes_together_when_asked_to(self):
        self.fewest = 0
        self.assertIn("3 nodes in 1 step", self.lab.deploy("--together etcd"))
        self.assert_updated()
        self.assert_all_restarted(self.before)

    def test_a_failed_backup_stops_the_rollout(self):
        self.lab.edit("services/etcd.yaml", "save /var/backups", "save /nowhere")
        self.refused("RO024]: node02 failed in task etcd.backup")
