"""The manual's way from Debian 12 to 13, with a real dist-upgrade and PostgreSQL."""

import os
import re

from lab import HERE, LabCase, guide_section

ROWS = "select count(*), md5(string_agg(title, '' order by id)) from orders"


class NextDebian(LabCase):
    example, fleet, nodes = "Tests/Rollout/Lab/fleets/database", "shop", {"db1": "10.77.0.11"}
    debian, offered = "12", ("postgresql-15", "nftables")

    @classmethod
    def setUpClass(cls):
        cls.own_network = os.open("/proc/self/ns/net", os.O_RDONLY)
        cls.addClassCleanup(os.close, cls.own_network)
        super().setUpClass()

    def sql(self, query):
        return self.lab.on("db1", "cd /; runuser -u postgres -- psql -qAt -v ON_ERROR_STOP=1", text=query)

    def offer_trixie(self):
        root = self.lab.hosts.root("db1")
        self.lab.run(f"""mkdir $LAB/trixie; cd $LAB/trixie
            nsenter --net=/proc/{os.getpid()}/fd/{self.own_network} {HERE}/mirror-trixie {root} postgresql-17
            cp -r . {root}/var/cache/lab/trixie""")
        self.lab.on("db1", "cd /etc/apt; rm sources.list.d/lab-*; echo 'deb [trusted=yes] file:/var/cache/lab/bookworm ./' >sources.list")

    def test_the_manuals_commands_keep_every_row(self):
        lab = self.lab
        section = guide_section("Upgrade from Debian 12 to 13")
        dump, system, cluster, profile, cleanup = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
        lab.run(r"""git init -q; git config user.name operator; git config user.email operator@my.example
            printf '/out/\n/secrets/\n' >.gitignore; git add -A; git commit -qm Begin""")
        lab.pin()
        lab.deploy()
        self.sql("create table orders as select id, md5(id::text) as title from generate_series(1, 1000) id")
        self.offer_trixie()

        lab.run(dump)
        self.assertIn("COPY public.orders", (lab.directory / "db1.sql").read_text())
        lab.run(system)
        warning = re.search(r"```text\n(.*)", section)[1]
        self.assertIn(warning, lab.run("imagegen status --fail-on warning", 1))
        self.assertIn(warning, lab.run("imagegen deploy db1 --dry-run"))
        self.sql("insert into orders values (1001, 'after the dump')")
        rows = self.sql(ROWS)

        lab.run(cluster)
        lab.run(profile)
        lab.run(cleanup)
        lab.power_cycle("db1")
        lab.wait_until_well()
        lab.run("imagegen status --fail-on warning")
        self.assertRegex(self.sql("show server_version; show listen_addresses"), r"^17\..*\n\*$")
        self.assertEqual(self.sql(ROWS), rows)
        self.assertIn("nothing to do", lab.deploy())
