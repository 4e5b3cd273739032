"""`check` reports the files of services that cannot work on NixOS. RealNixOS/system_files.py lets NixOS judge that."""

from servers import APP, ServerCase


class Files(ServerCase):
    def check(self, *paths, status=0, module=None, **service):
        files = {f"file{index}": {"path": path, "text": "# text\n"} for index, path in enumerate(paths)}
        self.write_service("app", **{"files": files} | service)
        self.write_node("web", services=["app"], module=module)
        return [(each["code"], each["severity"], each["help"].split("`")[1]) for each in self.findings(status=status)]

    def test_a_file_that_breaks_the_build_is_an_error(self):
        paths = "/etc/tmpfiles.d/app.conf", "/etc/udev/rules.d/60-app.rules", "/etc/pam.d/sshd"
        options = "systemd.tmpfiles.rules", "services.udev.extraRules", "security.pam.services"
        self.assertEqual(self.check(*paths, status=1, **APP), [("NX055", "error", option) for option in options])

    def test_a_file_that_nothing_reads_is_an_error(self):
        found = self.check("/etc/ssh/sshd_config.d/app.conf", "/etc/logrotate.d/app", "/etc/cron.d/app", "/etc/sudoers.d/app",
                           status=1, **APP)
        options = "services.openssh.extraConfig", "services.logrotate.settings", "services.cron.systemCronJobs", "security.sudo.extraConfig"
        self.assertEqual(found, [("NX056", "error", option) for option in options])

    def test_files_that_nixos_reads_and_similar_names_are_accepted(self):
        self.assertEqual(self.check("/etc/sysctl.d/90-app.conf", "/etc/modprobe.d/app.conf", "/etc/tmpfiles.dist/app", "/etc/pam.d/app",
                                    "/etc/systemd/journald.conf.d/app.conf", "/etc/systemd/user.conf.d/app.conf", **APP), [])

    def test_a_file_that_the_profile_or_a_module_names_is_read(self):
        self.assertEqual(self.check("/etc/logrotate.d/app", **APP | {"command": [{"program": "server"}, {"file": "file0"}]}), [])
        self.assertEqual(self.check("/etc/logrotate.d/app", tasks={"rotate": {"script": "logrotate /etc/logrotate.d"}}, **APP), [])
        included = "/etc/ssh/sshd_config.d/app.conf"
        self.assertEqual(self.check(included, module='services.openssh.extraConfig = "Include /etc/ssh/sshd_config.d/*.conf";', **APP), [])
        other = 'services.openssh.extraConfig = "Include /etc/ssh/sshd_config.d/x";'
        self.assertEqual(len(self.check(included, status=1, module=other, **APP)), 1)

    def test_a_daemons_directory_is_reported_only_for_a_service_without_a_program(self):
        self.assertEqual(self.check("/etc/nginx/conf.d/app.conf", status=1), [("NX056", "error", "services.nginx.virtualHosts")])
        self.assertEqual(self.check("/etc/nginx/conf.d/app.conf", **APP), [])

    def test_debian_takes_them_all(self):
        self.write_fleet(defaults={"target": {"distribution": "debian", "version": "12"}})
        self.write_service("app", files={"rules": {"path": "/etc/tmpfiles.d/app.conf", "text": "d /run/app\n"},
                                         "ssh": {"path": "/etc/ssh/sshd_config.d/app.conf", "text": "AllowUsers root\n"}})
        self.write("nodes/web.yaml", {"node": "web", "services": ["app"], **self.card("web")})
        self.assertNotIn("NX05", self.type("imagegen check"))
