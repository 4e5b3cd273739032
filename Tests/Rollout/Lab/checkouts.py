"""Three checkouts and CI, which are not always current. $SEEDS names other games than the one of CI."""

import collections
import os
import random
import re

from lab import NODES
from teams import TeamCase

PEOPLE = ("one", "two", "three")
ADMINS = ("ada", "grace", "hedy")
READ = "sha256sum </proc/$(systemctl show -P MainPID app)/root/run/credentials/app.service/{}"
SYNC = "git pull -q --rebase || { git rebase --abort; git reset -q --hard origin/main; }"


class Checkouts(TeamCase):
    nodes = {"node01": NODES["node01"]}  # noqa: RUF012
    second = 0

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        lab = cls.lab
        lab.run(f"for name in {' '.join(ADMINS)}; do ssh-keygen -q -t ed25519 -N '' -C $name -f $LAB/$name; done")
        admins = "".join(f"\n      {name}: [{(lab.directory / f'{name}.pub').read_text().strip()}]\n      #\n      #" for name in ADMINS)
        lab.edit("fleet.yaml", "release: .*", "release: {from: git}")
        lab.edit("fleet.yaml", "defaults:", f"defaults:\n  access:\n    admins:\n      owner: [{(lab.directory / 'operator.pub').read_text().strip()}]{admins}")
        lab.edit("services/app.yaml", "program: .*", "program: {main: {source: ../../app, executable: run}}\nhealth: {steady: 0s}")
        lab.run("""rm profiles/shop/nodes/node0[23].yaml; mkdir app; printf '#!/bin/sh\\nexec sleep "$1"\\n' >app/run; chmod +x app/run
            git init -q --bare -b main $LAB/origin""")
        case = cls()
        case.setUp()
        for name in PEOPLE:
            case.by(name, "git symbolic-ref HEAD refs/heads/main; ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519")
        case.by("one", f"""cp -r $LAB/project/* .; echo /out/ >.gitignore; imagegen secrets
            for name in {' '.join(PEOPLE)}; do imagegen operators add $name $LAB/homes/$name/.ssh/id_ed25519.pub; done
            imagegen operators key >$LAB/variable""")
        case.commit("one")
        case.commit("one", f"imagegen deploy shop --dry-run --pin node01={lab.fingerprint('node01')}")
        case.by("one", "git push -qu origin main; imagegen deploy shop --yes")

    def setUp(self):
        super().setUp()
        if self._testMethodName != "runTest":
            self.level()

    def level(self):
        """Everybody has what is pushed, and the node runs that."""
        for name in PEOPLE:
            self.by(name, "git fetch -q; git checkout -qf -B main origin/main; git clean -qfd")
        self.commit("one")
        self.by("one", "git push -q; imagegen deploy shop --yes --skip ND039")
        for name in PEOPLE:
            self.by(name, "git pull -q")

    def by(self, name, line, status=0):
        """Each command has a second of its own, as a person's would."""
        Checkouts.second += 1
        return super().by(name, f"export GIT_COMMITTER_DATE=@{1767225600 + Checkouts.second}; {line}", status)

    def commit(self, name, line=":", options=""):
        """Each commit adds a file to the program, by which the node shows that it has it."""
        note = f"note-{Checkouts.second}"
        return self.by(name, f"{line}; touch app/{note}; git add -A; git commit -qm {note} {options}")

    def deploy(self, name, options="", status=0):
        return self.by(name, f"imagegen deploy shop --yes {options}", status)

    def job(self, status=0, clone=""):
        return self.by("ci", f"""rm -rf ~/job; git clone -q {clone} file://$LAB/origin ~/job; cd ~/job
            IMAGEGEN_STORE_KEY=$(<$LAB/variable) imagegen deploy shop --yes""", status)

    def follow(self, name, said, word):
        return self.by(name, next(line for line in re.findall(r"`([^`]*)`", said.replace("\n        ", " ")) if word in line))

    def admitted(self):
        login = "ssh -F none -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -q"
        return set(self.lab.run(f"for name in {' '.join(ADMINS)}; do {login} -i $LAB/$name $name@{NODES['node01']} id -un || true; done").split())

    def reads(self, credential):
        return self.lab.on("node01", READ.format(credential))

    def notes(self):
        return set(self.lab.on("node01", "ls /opt/app/").split())

    def secret(self, name, credential="data-key"):
        """What a checkout's store calls the secret of a credential."""
        return self.by(name, f"sed -n 's/^  {credential}: {{secret: \\(.*\\)}}/\\1/p' profiles/shop/services/app.yaml").strip()


class Findings(Checkouts):
    def test_a_colleague_who_has_not_pulled_undoes_nothing(self):
        self.by("one", "git tag before")
        self.commit("one", "sed -i /ada/d profiles/shop/fleet.yaml; imagegen secrets replace admin")
        self.deploy("one")
        self.commit("two")
        self.assertRegex(self.deploy("two", status=1), r"(?s)RO071.*git does not have that commit")
        self.by("one", "git push -q")
        said = self.by("two", "git fetch -q; imagegen deploy shop --yes", 1)
        self.assertRegex(said, r'(?s)RO071.*would lose: "\w+ note-')
        self.assertRegex(self.deploy("two", "--skip ND039", 1), "(?s)ND051.*RO051|RO051.*ND051")
        self.by("two", "git pull -q --rebase; git push -q; imagegen deploy shop --yes")

        said = self.by("one", "git fetch -q; git remote set-head origin main; git checkout -q before; imagegen deploy shop --yes --allow-downgrade", 1)
        self.follow("one", said, "git restore")
        self.assertNotIn("RO051", said := self.deploy("one", "--allow-downgrade", 1))
        self.assertIn("ND051", said)
        self.by("one", "sed -i /ada/d profiles/shop/fleet.yaml; imagegen deploy shop --yes --allow-downgrade")
        self.assertNotIn("ada", self.admitted())

    def test_rewritten_history_goes_on_where_it_was_deployed_and_elsewhere_with_an_option(self):
        self.commit("one")
        self.deploy("one")
        self.commit("one", options="--amend")
        self.commit("two")
        self.by("two", "git push -q")
        self.by("one", "git pull -q --rebase")
        self.assertNotIn("RO071", self.deploy("one"))
        self.by("one", "git push -q origin HEAD:topic")
        self.commit("two", "git fetch -q; git merge -q --squash origin/topic")
        self.follow("two", self.deploy("two", status=1), "ND039")
        for _ in range(2):
            self.commit("two")
        self.by("two", "git push -q")
        self.assertRegex(self.job(clone="--depth 1"), "(?s)warning.RO071.*git fetch --unshallow")

    def test_a_secret_that_git_lacks_is_not_generated_a_second_time(self):
        said = self.by("one", """sed -i 's/^secrets:/&\\n  cache: {kind: password}/' profiles/shop/fleet.yaml
            sed -i 's/^credentials:/&\\n  cache: {secret: cache}/' profiles/shop/services/app.yaml
            imagegen secrets; git commit -qm cache profiles/shop/{fleet,services/app}.yaml; git push -q; imagegen deploy shop --yes""")
        self.assertRegex(said, r"CE061.*git lacks.*cache")
        value = self.reads("cache")
        self.commit("two", "git pull -q; imagegen secrets")
        self.assertIn("RO056", said := self.deploy("two", status=1))
        self.commit("two", re.search(r"imagegen secrets recover[^`]*", said)[0] + " --yes")
        self.by("two", "git push -q; imagegen deploy shop --yes")
        self.assertEqual(self.reads("cache"), value)

    def test_a_renamed_key_stays_and_a_removed_one_leaves_when_no_release_needs_it(self):
        key, old = self.reads("data-key"), self.secret("one")
        self.commit("one", f"sed -i 's/^  {old}: {{kind/  storage: {{kind/; s/secret: {old}}}/secret: storage}}/' profiles/shop/*.yaml profiles/shop/*/*.yaml; imagegen secrets")
        said = self.deploy("one", status=1)
        self.assertRegex(said, rf"RO052.*key {old} would be replaced by storage")
        self.commit("one", re.search(r"imagegen secrets rename[^`]*", said)[0] + " --yes")
        self.assertIn(f"renames {old} to storage", self.deploy("one"))
        self.assertEqual(self.reads("data-key"), key)
        said = self.by("one", "git push -q; git checkout -q @~2; git restore -s main -SW secrets; imagegen deploy shop --allow-downgrade", 1)
        self.follow("one", said, "secrets rename")
        self.assertIn(f"renames storage to {old}", self.by("one", "imagegen deploy shop --allow-downgrade --dry-run; git checkout -qf main; git clean -qfd"))

        kept = f"find /etc/imagegen /var/lib/imagegen /run -type f -size -2 -exec sha256sum {{}} + | grep -c {self.reads('admin').split()[0]} || true"
        self.commit("one", "sed -i '/^  admin:/d' profiles/shop/services/app.yaml")
        self.deploy("one")
        self.commit("one", "imagegen secrets remove admin")
        for _ in range(2):
            self.assertNotIn("deletes admin", self.deploy("one"))
            self.commit("one")
        self.assertNotEqual(self.lab.on("node01", kept), "0")
        self.assertIn("deletes admin", self.deploy("one"))
        self.assertEqual(self.lab.on("node01", kept), "0")
        self.assertEqual(self.reads("data-key"), key)
        self.by("one", "git push -q")


class Game(Checkouts):
    MOVES = ("commit", "amend", "pull", "push", "push", "rename", "rename by hand", "set", "remove", "remove",
             "deploy", "deploy", "deploy", "deploy", "job", "rollback")

    def test_nothing_that_succeeds_loses_a_commit_a_data_key_or_a_removal(self):
        statuses, key = collections.Counter(), self.reads("data-key")
        for seed in os.environ.get("SEEDS", "3").split():
            chance, moves = random.Random(int(seed)), []
            for _ in range(40):
                name, move = chance.choice(PEOPLE), chance.choice(self.MOVES)
                moves.append(f"{name}: {move}")
                if move not in ("deploy", "job", "rollback"):
                    self.edit(name, move, chance)
                    continue
                notes, admitted, story = self.notes(), self.admitted(), f"seed {seed}: {moves}"
                if move == "job":
                    self.job(None)
                else:
                    self.by(name, f"imagegen {move} shop --yes" + " --skip ND035" * (move == "rollback"), None)
                status = self.lab.commands[-1].process.returncode
                statuses[status] += 1
                self.assertLessEqual(self.admitted(), admitted, story)
                self.assertEqual(self.reads("data-key"), key, story)
                if move != "rollback" or status != 0:
                    self.assertLessEqual(notes, self.notes(), story)
        self.assertEqual(set(statuses), {0, 1}, statuses)

    def edit(self, name, move, chance):
        old, new = self.secret(name), f"key-{Checkouts.second}"
        if move in ("pull", "push"):
            self.by(name, SYNC + "; git push -q" * (move == "push"))
        elif move == "amend" and self.by(name, "git rev-list origin/main..").strip():
            self.commit(name, options="--amend")
        else:
            self.commit(name, {
                "rename": f"imagegen secrets rename {old} {new}",
                "rename by hand": f"sed -i 's/^  {old}: {{kind/  {new}: {{kind/; s/secret: {old}}}/secret: {new}}}/' "
                                  "profiles/shop/*.yaml profiles/shop/*/*.yaml; imagegen secrets",
                "set": f"echo {new} | imagegen secrets set admin",
                "remove": f"sed -i /{chance.choice(ADMINS)}/d profiles/shop/fleet.yaml"}.get(move, ":"))
