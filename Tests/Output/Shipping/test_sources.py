"""What `source` gives the nodes."""

import re

from shop import PROGRAM, SERVICE, ShopCase


class Files(ShopCase):
    def test_nodes_get_the_tracked_files_as_they_are_in_the_work_tree(self) -> None:
        self.write("static/style.css", "b {}\n")
        shipped = self.shipped("echo '*.log' >.git/info/exclude; touch a.log new.py .env staged; git add staged; rm shop.ini")
        self.assertEqual(shipped.keys(), {"server.py", "static/style.css", "staged"})
        self.assertRegex(self.said, r"warning\[FL083\].*: new.py\n")
        self.assertEqual(self.content("opt/shop/static/style.css"), "b {}\n")

    def test_modes_are_those_of_git(self) -> None:
        self.assertEqual(self.shipped("chmod 600 shop.ini server.py; chmod 700 static/*"), PROGRAM | {"static/style.css": "0755"})
        self.assertEqual(self.shipped("git config core.fileMode false; chmod 777 shop.ini"), PROGRAM)

    def test_ordinary_names_and_links_are_copied(self) -> None:
        names = ["a b", "@scope/c++", "[id].tsx", "größe/e\u0301", "\u0301a", "-n", "a\\b'\"$%"]
        for name in names:
            self.write(name, "")
        links = dict.fromkeys([*names, "public/style.css", "current"], "0644")
        self.assertEqual(self.shipped("ln -s static public; ln -s public/style.css current; git add ."), PROGRAM | links)
        self.assertEqual(self.content("opt/shop/current"), "a {}\n")
        self.refused("touch $'a\\nb'; git add .", r'FL080.*"a\\nb", which cannot be a name')

    def test_the_places_of_imagegen_are_left_out_wherever_they_are(self) -> None:
        self.user.run("imagegen secrets shop; imagegen operators add user $KEYS/user.pub; imagegen build shop; git add -f .")
        self.assertEqual(self.shipped(), PROGRAM)
        self.assertEqual(self.shipped("", "--profiles profiles/shop --secrets ../other --out ../results", "../results"), PROGRAM)
        moved = "git mv secrets static/keys; git mv out static/made; git mv profiles fleets"
        self.assertEqual(self.shipped(moved, "--profiles fleets --secrets static/keys --out static/made", "static/made"), PROGRAM)

    def test_a_program_keeps_its_own_out_directory_when_results_go_elsewhere(self) -> None:
        self.write("out/index.html", "")
        self.assertIn("out/index.html", self.shipped("git add out", "--out ../results", "../results"))

    def test_a_fleet_may_be_at_the_top_of_the_repository(self) -> None:
        self.user.edit("../..", ".", SERVICE)
        self.assertEqual(self.shipped("git mv profiles/shop/* .; imagegen secrets shop --profiles .; git add .", "--profiles ."), PROGRAM)

    def test_a_single_file_is_a_program_or_a_configuration_file(self) -> None:
        self.user.edit("../.., executable: server.py}}", "../../server.py}}\nfiles: {config: {source: ../../shop.ini}}", SERVICE)
        self.assertEqual(self.shipped(), {"server.py": "0755"})
        self.assertEqual(self.content("etc/shop/config.ini"), "[shop]\n")
        self.refused("printf '\\xff' >shop.ini", "FL080.*not a UTF-8 text file")

    def test_an_exclusion_without_effect_gets_a_warning(self) -> None:
        self.user.edit("server.py}", "server.py, exclude: [static, shop]}", SERVICE)
        self.assertEqual(self.shipped().keys(), {"server.py", "shop.ini"})
        self.assertEqual(re.findall(r"warning.*no tracked (.*)", self.said), ["shop"])

    def test_a_submodule_gives_its_files(self) -> None:
        self.user.run("""git init -q ../library; cd ../library; touch a.py; git add .; git commit -qm a; cd -
            git -c protocol.file.allow=always submodule -q add "$HOME/library" library; git commit -qm library""")
        self.assertIn("library/a.py", self.shipped())
        self.assertNotIn("+changes", self.manifest()["version"])
        self.assertIn("+changes", self.manifest("echo 1 >library/a.py")["version"])
        self.assertIn("+changes", self.manifest("git -C library commit -qam b")["version"])
        self.refused("git submodule deinit -f library", "FL080.*library, a submodule that is not checked out")

    def test_only_the_service_reads_its_files(self) -> None:
        self.write("profiles/shop/services/queue.yaml", "service: queue\nprogram: {a: {path: /bin/cat}}\ncommand: [{program: a}]\n")
        self.user.edit("[shop]", "[shop, queue]", "nodes/web1.yaml")
        units = self.manifest()["units"]
        self.assertEqual([unit["name"] for unit in units if "opt/shop/static/style.css" in unit["reads"]], ["shop.service"])

    def test_nixos_gets_a_package(self) -> None:
        self.user.edit("target: {distribution: debian, version: '12'}", "outputs: [nixos]\nmac: 52:54:00:00:01:01\ndisk: {layout: single-ext4, device: /dev/vda, "
                       f"size: 40GiB, volumes: {{root: rest}}}}\naccess: {{authorized-keys: [{(self.root / 'user.pub').read_text().strip()}]}}", "nodes/web1.yaml")
        self.user.edit("networks:", "inputs: {nixpkgs: {github: NixOS/nixpkgs}, disko: {github: nix-community/disko}}\nnetworks:")
        self.user.run("imagegen build shop")
        package = self.user.path / "out/shop/flake/payloads/x86_64-linux/shop-server"
        self.assertEqual({str(path.relative_to(package)) for path in package.rglob("*") if path.is_file()}, PROGRAM.keys())
        self.refused("touch 'a b'; git add 'a b'", "a b cannot be in a package")


class Refusals(ShopCase):
    def test_only_fleets_are_left_out_of_profiles(self) -> None:
        own = ["profiles/models.py", "profiles/migrations/first.py"]
        for name in [*own, "out/main.js"]:
            self.write(name, "")
        other = "cp -r profiles/shop profiles/test; sed -i s/shop/test/ profiles/test/fleet.yaml; git add ."
        self.assertEqual(set(self.shipped(other)), {*PROGRAM, *own})
        self.assertRegex(self.said, "FL083.*which no node gets: out/main.js\n")

    def test_secrets_are_refused_and_their_examples_are_not(self) -> None:
        self.user.run("""echo API_TOKEN=abcdefgh | tee .env .env.production static/prod.env .env.example .env.local.sample
            echo COLOUR=green >theme.env; cp ~/.ssh/id_ed25519 deploy; cp ~/.ssh/id_ed25519.pub .; age-keygen -o identity.txt
            openssl genpkey -algorithm rsa | python3 -c 'import json, sys; print(json.dumps(sys.stdin.read()))' >account.json
            echo 'BEGIN = "-----BEGIN PRIVATE KEY-----"' >pem.py""")
        said = self.refused("git add .", "git rm --cached .env")
        found = {".env", ".env.production", "static/prod.env", "deploy", "identity.txt", "account.json"}
        self.assertEqual(set(re.findall(r"FL082.* has (.*),", said)), found)
        self.user.edit("server.py}", f"server.py, exclude: [{', '.join(found)}]}}".replace("static/prod.env", "static/"), SERVICE)
        self.assertFalse(found & self.shipped().keys())

    def test_a_source_of_many_files_keeps_its_own_links_and_copies_what_others_lead_to(self) -> None:
        self.user.run("mkdir -p app/modules/.bin common; git mv server.py app; touch app/modules/{1..300} common/words; "
                      "ln -s ../7 app/modules/.bin/tool; ln -s ../common app/common; git add .")
        self.user.edit("source: ../..", "source: ../../app", SERVICE)
        listed = self.listed()
        self.assertEqual((len(listed), listed["modules/.bin/tool"], listed["common/words"]), (302, "-> ../7", "f"))

    def test_links_stay_among_the_tracked_files(self) -> None:
        self.user.run("imagegen secrets shop; touch untracked")
        for target, pattern in [("secrets/shop/keys/release.key", "FL081.*in the secret store"), ("secrets", "FL081.*secret store"),
                                ("../.ssh", "FL081.*outside the repository"), ("untracked", "FL080.*is not tracked"),
                                (".git/config", "FL080.*is not tracked"), ("nothing", "FL080.*does not exist"),
                                (".", "leads back to itself"), ("link", "leads back to itself")]:
            with self.subTest(target):
                self.refused(f"ln -sfn {target} link; git add link", pattern)

    def test_a_source_is_not_in_the_store(self) -> None:
        self.user.edit("command:", "files: {key: {source: ../../secrets/shop/keys/release.pub}}\ncommand:", SERVICE)
        self.refused("imagegen secrets shop; git add -f secrets/shop/keys/release.pub", "FL081.*is in the secret store")

    def test_the_help_for_an_untracked_executable_works_when_pasted(self) -> None:
        for before in ["git rm -q --cached server.py", "git rm -q --cached server.py; echo server.py >.git/info/exclude"]:
            self.user.run(before)
            said = self.user.run("cd static; imagegen check", 1)
            self.user.run(f"cd static; {re.findall('`(git add .*?)`', said)[0]}; imagegen check")

    def test_an_incomplete_checkout_is_refused(self) -> None:
        self.refused("git sparse-checkout set profiles", "static/style.css, a tracked file that is not checked out")
        self.refused("""git sparse-checkout disable; git checkout -qb other; echo a >shop.ini; git commit -qam a; git checkout -q -
            echo b >shop.ini; git commit -qam b; git merge other || true""", "shop.ini, a file with a merge conflict")
        self.refused("echo version https://git-lfs.github.com/spec/v1 >shop.ini; git add shop.ini", "shop.ini, a Git LFS pointer")

    def test_secrets_can_be_created_before_the_repository(self) -> None:
        self.refused("rm -rf .git; imagegen secrets shop; imagegen list", "FL084.*git init")
