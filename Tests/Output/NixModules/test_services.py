"""Where units and tasks find their programs."""

from flakes import HERE, FleetCase

SYSTEM = "system [ root web-services ]"


class Programs(FleetCase):
    def test_each_unit_runs_its_own_program(self) -> None:
        names = ("other", "store", "shell")
        other, store, shell = self.ask(SYSTEM, *(f"systemd.services.{name}.serviceConfig.ExecStart" for name in names))
        self.assertIn("-other/bin/server", other)
        self.assertIn("-store/libexec/store/server", store)
        self.assertRegex(shell, "^/bin/sh ")
        self.assertNotRegex(self.imagegen("check"), "NX006|NX035|NX050")

    def test_systemd_links_a_program_and_its_companions_into_the_working_directory(self) -> None:
        self.nix("build", "fleet.packages.x86_64-linux.store")
        [rules] = self.ask(SYSTEM, "systemd.tmpfiles.rules")
        (self.work / "links.conf").write_text("".join(f"{rule}\n" for rule in rules if "/opt/" in rule))
        self.call("systemd-tmpfiles", "--create", f"--root={self.work}", self.work / "links.conf")
        self.assertEqual(self.call("sh", "-ec", "cd opt/store; ./server; cat share/100%a.sql").stdout, "store\nschema\n")

    def test_a_task_makes_the_links_that_the_running_system_lacks_and_replaces_none(self) -> None:
        script = HERE.parents[2] / "Sources/Rollout/NodeConnections/Resources/run-task.sh"
        for name in ("store", "other"):
            result = self.call("sh", script, "backup", "./server | tee ../../backups/file", "opt/store", "", "60",
                               "--directory", "backups",
                               "--link", HERE / f"fleet/payloads/{name}/server", "opt/store/server", "--")
            self.assertEqual(result.stdout, "store\n")

    def test_a_task_with_a_path_that_nixos_lacks_gets_a_finding(self) -> None:
        self.edit("services/store.yaml", "executable:", "path: /usr/bin/server, executable:")
        self.edit("services/store.yaml", "./server backup", "/usr/bin/server backup | /bin/gzip")
        said = self.imagegen("check")
        self.assertIn("[NX050]: task backup uses /usr/bin/server", said)
        self.assertIn("[NX035]: NixOS has no /bin/gzip", said)

    def test_a_reference_to_a_program_leads_to_it(self) -> None:
        self.edit("services/other.yaml", "command:", "health: {live: {command: [{program: server}]}}\ncommand:")
        steps = self.out / "web/files/etc/imagegen/first-boot.json"
        self.imagegen("build web")
        self.assertIn("/opt/other/server", steps.read_text())
        self.edit("services/other.yaml", "payload:", "path: /usr/bin/server, payload:")
        self.imagegen("build web")
        self.assertIn("/run/current-system/sw/bin/server", steps.read_text())


class Units(FleetCase):
    def test_a_first_boot_step_has_curl_and_no_switch_restarts_it(self) -> None:
        step = "systemd.services.cluster-health-check"
        path, *restarts = self.ask(SYSTEM, f"toString {step}.path", f"{step}.restartIfChanged",
                                   "systemd.services.store.restartIfChanged")
        self.assertIn("curl", path)
        self.assertEqual(restarts, [False, True])

    def test_a_system_without_an_existing_unit_does_not_build(self) -> None:
        for script, status in (("touch queue@first.service", 0), ("touch queue@.service", 0), ("touch queue.service", 1),
                               ("touch queue@.service; ln -s /dev/null queue@first.service", 1)):
            units = f'nixpkgs.legacyPackages.x86_64-linux.runCommand "units" {{ }} "mkdir $out; cd $out; {script}"'
            config = f'system [ web-services {{ environment.etc."systemd/system".source = {units}; }} ]'
            result = self.nix("build", f"builtins.head ({config}).system.checks", status)
            self.assertEqual("the system has no queue@first.service" in result.stderr, bool(status))


class Stacks(FleetCase):
    def test_a_schedule_is_a_timer_and_a_job_that_no_switch_starts(self) -> None:
        self.edit("services/store.yaml", "backup: {", 'backup: {schedule: "03:00", ')
        timer, job = self.ask(SYSTEM, "{ inherit (systemd.timers.store-backup) timerConfig wantedBy; }",
                              "with systemd.services; { inherit (store-backup) serviceConfig; "
                              "wantedBy = store-backup.wantedBy or [ ]; }")
        self.assertIn("03:00", timer["timerConfig"]["OnCalendar"])
        self.assertEqual((timer["wantedBy"], job["wantedBy"]), (["timers.target"], []))
        self.assertEqual(job["serviceConfig"]["User"], "store")
        self.assertIn("./server backup", job["serviceConfig"]["ExecStart"])
        self.assertIn("good-runs/store-backup", str(job["serviceConfig"]["ExecStartPost"]))

    def test_a_port_with_a_socket_is_a_socket_unit_that_a_switch_leaves_open(self) -> None:
        self.edit("services/store.yaml", "from: [clients]}", "from: [clients], socket: true}")
        self.edit("services/store.yaml", "{tcp: api}", "{http: api}")
        socket, service = self.ask(SYSTEM, '{ inherit (systemd.sockets."store-api-0.0.0.0:7000") socketConfig wantedBy; }',
                                   "{ inherit (systemd.services.store) stopIfChanged requires; }")
        self.assertEqual((socket["socketConfig"]["ListenStream"], socket["wantedBy"]), ("0.0.0.0:7000", ["sockets.target"]))
        self.assertEqual(service, {"stopIfChanged": False, "requires": ["store-api-0.0.0.0:7000.socket"]})

    def test_a_filled_file_reloads_its_service_unless_it_says_restart(self) -> None:
        self.edit("services/shell.yaml", "command:", """reload: SIGHUP
files:
  soft: {text: "peer @PEER@", fill: {"@PEER@": {each: store, port: api, as: "{address}"}}}
  hard: {text: fixed, restart: true}
command:""")
        sources = "".join(f'environment.etc."shell/{name}.conf".source = lib.mkForce "/{name}";' for name in ("soft", "hard"))
        text, reloads, restarts, command = self.ask(
            f"system [ root web-services {{ {sources} }} ]", 'environment.etc."shell/soft.conf".text',
            *(f"systemd.services.shell.{option}" for option in ("reloadTriggers", "restartTriggers", "serviceConfig.ExecReload")))
        self.assertEqual((text, reloads, restarts), ("peer 10.20.0.11", ["/soft"], ["/hard"]))
        self.assertRegex(command, "kill.*HUP")

    def test_admins_have_keys_and_sudo_and_a_service_brings_its_packages(self) -> None:
        self.edit("fleet.yaml", "    authorized-keys:\n", "    user: operator\n    admins:\n     operator:\n")
        self.edit("services/shell.yaml", "command:", "packages: [curl]\ncommand:")
        groups, keys, asks, packages = self.ask(
            "fleet.nixosConfigurations.web.config", "users.users.operator.extraGroups", "users.users.operator.openssh.authorizedKeys.keys",
            "security.sudo.wheelNeedsPassword", "toString environment.systemPackages")
        self.assertEqual((groups, [key.split()[-1] for key in keys], asks), (["wheel"], ["operator@example"], False))
        self.assertIn("curl", packages)
