"""Which words the commands take, and what they say of their work."""

import json
import re
import shutil

from project import ROOT, ProjectCase


class Help(ProjectCase):
    def options(self, command, section):
        text = self.type(f"imagegen {command} --help").split(f"\n{section}:\n")[1].split("\n\n")[0]
        return re.findall(r"(?m)^  (?:-\w,|   ) --(\S+(?: [a-z]\S*\|\S+)?)", text)

    def test_the_overview_fits_on_a_screen(self):
        text = self.type("imagegen --help")
        self.assertLessEqual(len(text.splitlines()), 32)
        self.assertLessEqual(max(map(len, text.splitlines())), 80)
        self.assertIn("PXE", text)
        self.assertIn("nixos-anywhere", text)

    def test_the_overview_describes_ten_commands_and_names_all_others(self):
        text = self.type("imagegen --help")
        command_row = re.compile(r"(?m)^  ([a-z]+)  ")
        main = command_row.findall(text)
        self.assertEqual(main, ["init", "check", "build", "publish", "install", "deploy", "status", "secrets", "lint", "explain"])
        groups = text.split("Other commands:\n")[1].split("\n\n")[0]
        others = [name for line in groups.splitlines() for name in re.findall(r"\w+", line.split("  ")[-1])]
        self.assertCountEqual(main + others, command_row.findall(self.type("imagegen help all")))

    def test_every_kind_of_help_points_to_the_common_options_and_exit_statuses(self):
        for command in "", "build", "boot", "boot arm", "lab deploy":
            text = self.type(f"imagegen {command} --help")
            self.assertNotIn("Exit status:", text)
            self.assertIn("`imagegen help options`", text)
        self.assertRegex(self.type("imagegen help options"), r"(?s)--profiles DIR.*Exit status:\n  0 ")

    def test_commands_of_other_tools_get_a_suggestion(self):
        for typed, suggested in [("validate", "check"), ("plan", "deploy --dry-run"), ("apply", "deploy"),
                                 ("version", "--version"), ("lab apply", "lab deploy")]:
            self.assertIn(f"did you mean `imagegen {suggested}`?", self.type(f"imagegen {typed}", 2))
        self.assertNotIn("deploy", self.type("imagegen boot apply", 2))

    def test_explain_lists_the_references(self):
        self.assertRegex(self.type("imagegen explain references"), r"(?s)\{port: .*\{listen: .*\{secret: ")

    def test_deploy_shows_only_its_own_jobs(self):
        own = self.options("deploy", "Options")
        self.assertLessEqual(len(own), 20)
        self.assertFalse({"install", "wipe", "upgrade", "restart", "remove", "rollback", "start-anew"} & set(own))

    def test_a_command_lists_the_common_options_and_formats_that_it_reads(self):
        self.assertNotIn("Common options:", self.type("imagegen man --help"))
        self.assertIn("\nCommon options:\n  --profiles, --format, --color\n\n", self.type("imagegen list --help"))
        self.assertIn("format text|json|svg", self.options("simulate", "Common options"))
        self.assertIn("one of text, json, qcow2, raw, iso", self.type("imagegen image node01 --format vmdk", 2))
        self.type("imagegen man --jobs 2 --out elsewhere")

    def test_the_program_lists_only_the_formats_that_commands_share(self):
        self.assertIn("--format text|json ", self.type("imagegen help options"))
        self.type("imagegen --format svg graph node01")

    def test_a_subcommand_has_a_help_of_its_own(self):
        self.assertEqual(self.options("secrets show", "Options"), ["node"])
        self.assertIn("NAME is missing", self.type("imagegen secrets set", 2))
        self.assertIn("did you mean `imagegen operators list`", self.type("imagegen operators lsit", 2))


class Operands(ProjectCase):
    def test_no_message_repeats_a_value(self):
        for words in "set token hunter2", "set token=hunter2", "sett token hunter2":
            self.assertNotIn("hunter2", self.type(f"imagegen secrets {words}", 2))

    def test_what_changes_nodes_without_a_question_needs_their_name(self):
        for words in "install --yes", "remove --yes", "eject --yes", "upgrade --yes", "restart app --yes", "secrets restore token --yes":
            self.type(f"imagegen {words}", 2)
        self.assertIn("shop is a fleet, not a node", self.type("imagegen remove shop --yes", 1))

    def test_remove_says_what_is_left_on_a_node_that_does_not_answer(self):
        self.type("imagegen secrets shop")
        self.assertRegex(self.type("imagegen remove node02 --yes", 1), r"RO132\]: node02 is not reached, and keeps .* token")
        self.type("imagegen eject node02 --yes", 3)

    def test_the_release_of_nixos_cannot_leave_its_host(self):
        self.type(f"rm -r profiles/shop; cp -r {ROOT}/profiles/plasmacloud profiles; imagegen secrets plasmacloud")
        for verb, severity in ("remove", "warning"), ("eject", "error"):
            self.assertIn(f"{severity}[RO132]: node01 runs NixOS", self.type(f"imagegen {verb} node01 --yes", 1))

    def test_overwriting_lines_that_nothing_keeps_is_refused(self):
        self.type("imagegen secrets shop; imagegen build shop")
        self.assertIn("is not in the `keep` of any file", self.type("imagegen deploy shop --offline --overwrite-kept id", 1))

    def test_the_help_for_a_slip_names_what_to_type(self):
        self.type("imagegen secrets shop")
        self.type(self.offered(self.type("imagegen restart app --yes", 2), "restart app shop") + " --yes", 3)
        self.assertIn("did you mean shop?", self.type("imagegen deploy shoq", 1))
        self.assertIn("`imagegen secrets replace`", self.type("imagegen secrets replce token", 2))
        self.assertIn("one of `ls`, put `--` before", self.type("imagegen ssh node01 ls -l", 2))
        self.type("imagegen ssh node01 -- ls -l", 3)
        self.assertIn("one of `ls`, put `--` before", self.type("imagegen serve --exec ls -l", 2))
        for line in "exec app ls -l", "exec app node01 ls -l", "lab exec app ls -l":
            self.assertIn("belongs to the command, put `--` before its first word", self.type(f"imagegen {line}", 2))
        self.type("imagegen exec app -- ls -l", 3)

    def test_a_restart_without_a_service_asks_for_one(self):
        self.type("imagegen secrets shop")
        for nodes in "shop", "node01":
            command = self.offered(self.type(f"imagegen restart {nodes} --yes", 2), f"restart SERVICE {nodes}")
            self.type(command.replace("SERVICE", "app") + " --yes", 3)

    def test_a_restart_of_an_unknown_service_offers_no_command_with_its_name(self):
        for services in "ap", "store,ap":
            text = self.type(f"imagegen restart {services} --yes", 2)
            self.assertRegex(text, "no fleet has a service `ap`\n.*use one of: app, store")
            self.assertNotIn("imagegen restart", text)

    def test_exec_with_a_node_offers_a_command_for_that_node(self):
        self.type("imagegen secrets shop")
        for words, status in ("node01", 2), ("node01 ls", 2), ("node01 -- ls", 1):
            self.type(self.offered(self.type(f"imagegen exec {words}", status), "ssh node01").replace("COMMAND", "ls"), 3)
        self.assertNotIn("imagegen ssh", self.type("imagegen exec app", 2))

    def test_swapped_operands_are_offered_in_their_order(self):
        self.type("imagegen secrets shop; mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519")
        for wrong, status, right, then in [
            ("restart node01 node02 app", 1, "restart app node01 node02", 3), ("rollback 0.1.0 shop", 2, "rollback shop 0.1.0", 3),
            ("rollback e7b5ed1 node01", 1, "rollback node01 e7b5ed1", 3),
            ("operators add .ssh/id_ed25519.pub alice", 2, "operators add alice .ssh/id_ed25519.pub", 0),
        ]:
            self.type(self.offered(self.type(f"imagegen {wrong}", status), right), then)
        self.assertIn("did you mean node01?", self.type("imagegen restart shop nod01", 1))

    def test_a_command_that_takes_no_fleet_suggests_none(self):
        self.type(self.offered(self.type("imagegen remove shoq", 1), "list"))

    def test_choices_that_leave_nodes_out_get_a_note(self):
        self.type("imagegen secrets shop")
        self.assertIn("--canary node02 has no effect", self.type("imagegen restart app node01 --canary node02", 3))
        self.assertIn("today's value on node02, node03", self.type("imagegen secrets restore token --node node01", 3))
        self.assertNotIn("note:", self.type("imagegen secrets restore token --canary node02", 3))

    def test_commands_that_change_nothing_take_a_node(self):
        self.type("imagegen secrets shop")
        document = json.loads(self.type("imagegen status node02 --format json", 3))
        self.assertEqual([node["name"] for node in document["nodes"]], ["node02"])
        for verb in "bringup", "secrets --check":
            self.assertEqual(self.type(f"imagegen {verb} shop/node02"), self.type(f"imagegen {verb} shop"))
        self.assertIn("did you mean node02?", self.type("imagegen status nod02", 1))
        self.type("imagegen secrets node02", 1)


class Results(ProjectCase):
    fleet = "profiles/plasmacloud"

    def test_build_names_its_results_and_a_next_command_that_works(self):
        self.assertNotIn("next:", self.type("imagegen build node01"))
        said = self.type("imagegen secrets plasmacloud >/dev/null; imagegen build node01 >stdout; test ! -s stdout")
        rows = dict(re.findall(r"(?m)^  (\S.*?)  +(out/\S+)$", said))
        self.assertLessEqual({"netboot files", "NixOS flake", "systemd units", "bundle", "report"}, set(rows))
        self.assertEqual([path for path in rows.values() if not (self.path / path).exists()], [])
        self.type(self.offered(said, "publish") + "; imagegen lint pxe")
        self.assertNotIn("netboot files", self.type("imagegen build node01 --quiet; imagegen build node01 --format json"))

    def test_the_commands_for_missing_secrets_work_in_their_order(self):
        self.edit("fleet.yaml", "\nsecrets:\n", "\nsecrets:\n  mail: {kind: given}\n")
        self.edit("services/iam.yaml", "\ncredentials:\n", "\ncredentials:\n  mail: {secret: mail}\n")
        for command in re.findall(r"`(imagegen secrets [^`]*)`", self.type("imagegen build node01").split(" missing (")[-1]):
            self.type("echo value | " + command)
        self.assertIn("next:", self.type("imagegen build node01"))

    def test_check_names_the_layout_for_a_disk_with_partitions(self):
        node = self.path / "profiles/plasmacloud/nodes/node09.yaml"
        node.write_text("node: node09\ndisk: {partitions: {root: {size: rest, format: ext4, mount: /}}}\n")
        self.assertIn("add `layout: custom`", self.type("imagegen check", 1))

    def test_a_boot_server_may_have_a_port(self):
        self.type("imagegen secrets plasmacloud; imagegen build node01")
        self.assertIn("warning: only UEFI HTTP boot", self.type("imagegen publish node01 --to pxe --server 192.168.100.1:8080"))
        self.type("grep -Rq 'http://192.168.100.1:8080/' pxe/current/")

    def test_init_names_every_file_and_keeps_the_schema_out_of_git(self):
        shutil.rmtree(self.path / "profiles")
        said = self.type("git init -q; imagegen init")
        written = self.type("find . -name .git -prune -o -type f -printf '%P\\n'").split()
        self.assertCountEqual(re.findall(r"(?m)^wrote ([^ ,\n]+)", said), written)
        self.assertNotIn("schema", self.type("git add -A; git ls-files"))
        schema = self.path / "profiles/starter/imagegen.schema.json"
        self.assertIn("$schema=imagegen.schema.json", (schema.parent / "fleet.yaml").read_text())
        before = schema.read_text()
        schema.unlink()
        self.type("cd profiles/starter; " + self.offered((schema.parent / ".gitignore").read_text(), "schema"))
        self.assertEqual(schema.read_text(), before)
