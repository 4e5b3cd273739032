"""The example of Galera, whose cluster needs one node started first."""

from lab import eventually
from stack_case import StackCase

NODES = {"db1": "10.77.0.31", "db2": "10.77.0.32", "db3": "10.77.0.33"}


class Galera(StackCase):
    fleet, nodes = "galera", NODES

    def sql(self, node, statement):
        return self.stack.on(node, f'mariadb -Nse "{statement}"', None)

    def assertWhole(self, rows):
        size = "select variable_value from information_schema.global_status where variable_name = 'wsrep_cluster_size'"
        for node in NODES:
            eventually(lambda node=node: self.sql(node, f"{size}; select count(*) from app.t").split() == ["3", rows], 300)

    def test_1_one_deploy_forms_the_cluster_and_its_release_can_return(self):
        self.sql("db2", "create database app; create table app.t (id int primary key); insert into app.t values (1)")
        self.assertWhole("1")
        self.stack.release(("fleet.yaml", "name: galera,", "name: galera, formed: true,"), ("fleet.yaml", "  mode: bootstrap\n", ""))
        self.stack.deploy()
        self.stack.type("imagegen lab rollback galera --yes")
        self.assertWhole("1")

    def test_2_the_node_with_the_last_write_starts_the_cluster_after_all_were_shut_down(self):
        for node in "db1", "db2":
            self.stack.on(node, "systemctl stop mariadb")
        self.sql("db3", "insert into app.t values (2)")
        self.stack.on("db3", "systemctl stop mariadb; sync")
        self.stack.type("imagegen lab off db1 db2 db3; imagegen lab on db1 db2 db3")
        self.assertWhole("2")
        self.stack.deploy()
        self.assertWhole("2")
