"""A fleet that belongs to two operators and a CI job, who share nothing but a git repository."""

import re

from lab import HERE, LabCase

PLANTED = b"planted-7f3a \"to'ken\" $HOME %n \\ \nsecond line"
SECRETS = "sha256sum /etc/imagegen/secrets/data-key /etc/imagegen/secrets/admin"
PUSH = "git add -A; git commit -qm change; git push -q origin HEAD"
NEW_RELEASE_KEY = """imagegen secrets --release-key next; cd secrets/shop/keys
    for node in node0{1,2,3}; do
      imagegen run $node -c 'read -r type id key && echo "$type $id $key" > /etc/imagegen/keys.d/$id.pub' < release-next.pub
    done
    rm release.*; mv release-next.key release.key; mv release-next.pub release.pub; cd ~/fleet; imagegen secrets"""


class TeamCase(LabCase):
    example = HERE / "team"
    fleet = "shop"

    def setUp(self):
        self.said = []

    def by(self, name, line, status=0):
        """Runs commands in an operator's own home and clone."""
        self.said.append(self.lab.run(f"""export HOME=$LAB/homes/{name}; unset XDG_CONFIG_HOME GITHUB_ACTOR GITLAB_USER_LOGIN
            if [ ! -d ~ ]; then
              mkdir -p ~/.ssh; git config --global user.name {name}; git config --global user.email {name}@example.org
              git clone -q $LAB/origin ~/fleet
            fi
            cd ~/fleet; {line}""", status))
        return self.said[-1]


class Team(TeamCase):
    def release(self, number):
        return rf"""git pull -q; sed -i 's/version: [0-9.]*, sequence: [0-9]*/version: 0.{number}.0, sequence: {number}/
            s/^description: .*/description: release {number}/' profiles/shop/fleet.yaml profiles/shop/services/app.yaml
            {PUSH}; imagegen deploy shop --yes --at-once 2"""

    def test_two_operators_and_ci_deploy_go_back_and_outlive_their_laptops(self):
        lab = self.lab
        (lab.directory / "planted").write_bytes(PLANTED)
        lab.edit("fleet.yaml", "secrets:", "secrets:\n  token: {kind: given}")
        lab.edit("services/app.yaml", "credentials:",
                 "environment: {TOKEN: {secret-value: token}}\ncredentials:\n  token: {secret: token}")
        lab.run("git init -q --bare $LAB/origin")
        for name in ("one", "two"):
            self.by(name, "ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519")
        pins = " ".join(f"--pin {node}={lab.fingerprint(node)}" for node in lab.nodes)
        self.by("one", f"""cp -r $LAB/project/profiles .; echo /out/ > .gitignore; imagegen secrets set token < $LAB/planted
            for name in one two; do imagegen operators add $name $LAB/homes/$name/.ssh/id_ed25519.pub; done
            imagegen operators key > $LAB/variable; imagegen deploy shop --dry-run {pins}; {PUSH}; imagegen deploy shop --yes""")
        secrets = lab.on("node01", SECRETS)

        self.by("two", self.release(2))
        self.assertIn("is encrypted", self.by("ci", self.release(3), 1))
        self.assertEqual(lab.versions(), ["0.2.0"] * 3)
        job = "git pull -q; IMAGEGEN_STORE_KEY=$(<$LAB/variable) imagegen deploy shop --yes --at-once 2"
        self.by("ci", job)
        self.assertEqual(lab.versions(), ["0.3.0"] * 3)
        self.by("one", "imagegen rollback shop 0.1.0 --yes --at-once 2")
        self.assertEqual(lab.versions(), ["0.1.0"] * 3)
        lab.run("grep -rl planted-7f3a $LAB/homes", 1)

        lab.run("rm -rf $LAB/homes/{one,ci} $LAB/homes/two/fleet/out")
        history = re.findall(r"(deploy|rollback) +(\S+) +[0-9a-f]{12} +(\w+) .* done", self.by("two", "imagegen history"))
        self.assertEqual(history, [("rollback", "0.1.0", "one"), ("deploy", "0.3.0", "ci"), ("deploy", "0.2.0", "two"),
                                   ("deploy", "0.1.0", "one")])
        said = self.by("two", f"imagegen operators remove one; {NEW_RELEASE_KEY}; imagegen status shop")
        for _ in lab.nodes:
            said = self.by("two", re.search("(?s)RO055.*?`(.*?)`", said)[1] + "; imagegen status shop")
        self.assertNotIn("RO055", said + self.by("two", self.release(4)))
        self.assertIn("before an operator was removed", self.by("ci", job, 1))
        self.assertEqual((lab.versions(), lab.on("node01", SECRETS)), (["0.4.0"] * 3, secrets))

        environment = lab.on("node03", "cat /proc/$(systemctl show -P MainPID app)/environ")
        self.assertIn("TOKEN=" + PLANTED.decode(), environment.split("\0"))
        lab.run("git -C $LAB/origin log -p --text > $LAB/commits; grep -q keys/token.age $LAB/commits")
        lab.run("grep -q planted-7f3a $LAB/commits", 1)
        self.assertNotIn("planted-7f3a", "".join(self.said) + lab.on("node03", "journalctl --all"))
