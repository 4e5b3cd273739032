"""Wrong names, scripts and paths, beside right ones that look alike."""
from linter import SERVICE, LintCase


class Lookalikes(LintCase):
    def check(self, code, wrong, right, others=()):
        lines = {f"u{number}.service": line for number, line in enumerate(wrong + right)}
        self.write({name: SERVICE.format(line + "\n") for name, line in (lines | dict(others)).items()})
        found = [lines.get(one["unit"], one["unit"]) for one in self.lint(".") if one["code"] == code]
        self.assertCountEqual(found, wrong)

    def test_a_name_that_lacks_words_is_told_from_that_of_another_package(self):
        others = dict.fromkeys([
            "wan-link-check.service", "copy@.service", "mail-queue-run.service", "disk-scrub@.service", "nginx-certs.service",
            "gitea-reload.service", "store-a.service", "store-b.service", "far/site-key-fetch.service"], "")
        others |= {"vault-unseal.service": "[Unit]\nAfter=vault.service", "pool@.service": "[Unit]\nPartOf=pool.service"}
        wrong = [
            "Requires=link-check.service", "After=copy.service", "OnFailure=mail-queue.service", "BindsTo=scrub@a.service",
            "Wants=key-fetch.service", "[Install]\nWantedBy=base.target"]
        right = [f"After={name}.service" for name in ("nginx", "gitea", "store", "vault", "pool", "copy@a", "ink-check")]
        self.check("GR049", *([f"[Unit]\n{line}" for line in lines] for lines in (wrong, right)), others)

    def test_words_of_bash_count_only_where_sh_reads_them(self):
        wrong = [
            "if [[ -e a ]]; then b; fi", "a && echo -ne on", "source a", "a &>/dev/null", "a <<< b", "diff <(a) b",
            "[ a == b ]", 'x="$(echo -e a)"']
        right = [
            "grep [[:digit:]] a", "/bin/echo -e a", "echo a -e", "cp source b", 'bash -c "a; source b &>c"', "a >b 2>&1 & wait",
            "echo $((1<(2)))", "case a in b) c;; source) d;; esac", "a # b &> c", "a >$(b)"]
        self.check("EX069", *([f"ExecStop=/bin/sh -c '{line}'" for line in lines] for lines in (wrong, right)))

    def test_a_protection_wins_at_its_own_path(self):
        wrong = [
            "ProtectKernelTunables=true -/proc/sys/", "ProtectControlGroups=yes /sys/fs/cgroup", "ProtectSystem=full /etc",
            "ProtectSystem=strict /", "ProtectHome=read-only /home", "ProtectKernelModules=yes /usr/lib/modules/a",
            "ProtectKernelLogs=yes /dev/kmsg", "DynamicUser=yes /home", "ReadOnlyPaths=/srv /srv", "ProtectHome=yes /home/a"]
        right = [
            "ProtectKernelTunables=yes /proc/sys/net", "ProtectKernelTunables=no /sys", "ProtectSystem=strict /etc",
            "ProtectSystem=yes /etc", "ProtectHome=read-only /home/a", "ProtectKernelTunables=yes /sys/fs/cgroup"]
        self.check("SE011", *([line.replace(" ", "\nReadWritePaths=") for line in lines] for lines in (wrong, right)))

    def test_a_variable_of_the_script_is_one_finding(self):
        line = "ExecStartPre=/bin/sh -c 'for i in a b; do touch /srv/${i}%s; done'\n"
        self.assertEqual(self.found({"web.service": SERVICE.format(line % "")}), ["EX017"])
        self.assertEqual(self.codes(".", "--select", "EN"), ["EN002"])
        self.assertEqual(self.found({"web.service": SERVICE.format(line % "${OTHER}")}), ["EN002", "EX017"])

    def test_no_unread_file_is_to_replace_its_unit(self):
        for name, advice in [("web.service.conf", "install it in web.service.d"), ("web.service.bak", "remove it")]:
            self.write({"web.service": SERVICE.format(""), name: "[Service]\nNice=5\n"})
            self.assertEqual([advice in one["help"] for one in self.lint(".", "--select", "SY038")], [True])
