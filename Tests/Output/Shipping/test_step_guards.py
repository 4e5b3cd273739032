"""What may not leave in the output of a build step, or in the context of an image."""

from generated_site import SiteCase
from shop import SERVICE

TOKEN = "token-5f1c9a77"
POINTER = "version https://git-lfs.github.com/spec/v1\n"


class Guards(SiteCase):
    def store(self):
        self.user.run(f"printf {TOKEN} | imagegen secrets set token")
        self.user.commit()

    def step(self, line):
        self.write("../then", line)

    def test_the_help_for_a_copy_of_the_store_names_all_of_it(self):
        self.store()
        self.step("cp -R ../secrets public")
        for verb in "build", "check":
            self.assertRegex(self.user.run(f"imagegen {verb}", 1), r"(?s)FL082.*`exclude`: secrets;")
        self.user.edit("path:", "exclude: [secrets], path:", SERVICE)
        self.assertNotIn(TOKEN.encode(), self.bundle().read_bytes())

    def test_only_keys_in_the_tests_of_installed_libraries_are_shipped(self):
        library_keys = "node_modules/ssh2/test/fixtures/id lib/site-packages/Crypto/SelfTest/key libs/tornado/test/test.key"
        own_files = ["tests/key.pem", "node_modules/ssh2/deploy.key", "node_modules/test/key", "libs/tornado/test/own.key",
                     "libs/tornado/server.key", "node_modules/ssh2/test/.env"]
        self.user.run("ssh-keygen -q -t ed25519 -N '' -f ~/library-key")
        self.step(f"""cd public; for file in {library_keys} {' '.join(own_files)}; do install -Dm644 ~/library-key $file; done
            printf 'tornado/%s.key,,\\n' test/test server | install -Dm644 /dev/stdin libs/tornado-6.4.dist-info/RECORD""")
        output = self.refused("true", "FL082")
        for name in own_files:
            self.assertIn(name, output)
        self.user.edit("path:", f"exclude: [{', '.join(own_files)}], path:", SERVICE)
        self.bundle()
        self.assertNotIn("FL082", self.said)

    def test_a_secret_of_the_store_is_found_in_the_tests_of_a_library(self):
        self.store()
        self.step("install -D ../secrets/shop/keys/release.key public/node_modules/ssh2/test/key")
        self.refused("true", "FL082.*the secret secrets/shop/keys/release.key")

    def test_another_test_key_only_has_to_be_excluded(self):
        self.step("touch public/test.p12")
        self.refused("true", "FL082.*a library's test key, or not needed, add it to `exclude`: test.p12")
        self.user.edit("path:", "exclude: [test.p12], path:", SERVICE)
        self.bundle()

    def test_a_fleet_that_appears_during_a_step_does_not_change_its_inputs(self):
        self.write("profiles/next/notes", "a")
        self.step("touch ../profiles/next/fleet.yaml")
        self.bundle("git add .")

    def test_a_copy_of_the_profiles_or_the_history_is_named(self):
        self.step("cp -R ../profiles ../.git public")
        self.assertRegex(self.user.run("imagegen build"), "(?s)add .git to `exclude`.*add profiles/shop to `exclude`")
        self.user.edit("path:", "exclude: [.git, profiles/shop], path:", SERVICE)
        self.assertNotIn("FL081", self.user.run("imagegen build"))

    def test_a_secret_of_any_store_is_found_in_any_file(self):
        self.store()
        for store, value in ("secrets/other", "of-another-fleet"), ("out/.lab/secrets/shop", "of-the-laboratory"):
            self.user.run(f"mkdir -p {store}; cp -a secrets/shop/keys {store}; printf {value} >{store}/keys/token")
            self.step(f"echo a={value}, >public/app.js")
            self.refused("true", f"has app.js, a file with the secret {store}/keys/token")
        for line in "head -c 300000 /dev/zero; cat token", "base64 token", "tar -c release.key":
            self.step(f"(cd ../secrets/shop/keys; {line}) >public/data")
            self.assertNotIn(TOKEN, self.refused("true", "FL082.*has data, a file with the secret secrets/shop/keys/"))
        self.step("echo import postgres >public/app.py")
        self.bundle("printf postgres >secrets/shop/keys/token")

    def test_a_secret_of_an_encrypted_store_is_found(self):
        self.store()
        self.user.run("sed -i /secrets/d .gitignore; imagegen operators add user $KEYS/user.pub")
        for line in "cp ../secrets/shop/keys/token.age public", f"echo a={TOKEN} >public/app.js":
            self.step(line)
            self.refused("true", "FL082.*the secret secrets/shop/keys/token.age")

    def test_a_pointer_is_refused(self):
        self.write("static/logo.png", POINTER)
        self.refused("git add .", r"error\[FL080\].*output public has static/logo.png, a Git LFS pointer.*git lfs pull")

    def test_a_context_is_guarded_as_far_as_the_engine_sees_it(self):
        self.write("profiles/shop/" + SERVICE, "service: shop\ncontainer: {build: ../..}\n")
        for name, text in {"Dockerfile": "FROM scratch\n", "static/.env": "A=b\n", "logo.png": POINTER}.items():
            self.write(name, text)
        for ignored, codes in ("/static/\r\n*.png", []), (".env\n*.png", ["FL082"]), ("*\n!logo.png", ["FL080"]):
            self.write(".dockerignore", ignored)
            said = self.user.run("git add .; imagegen check", len(codes))
            self.assertEqual([code for code in ("FL080", "FL082") if code in said], codes)

    def test_a_source_is_searched_too(self):
        self.store()
        self.user.edit("files:", "files:\n  styles: {source: ../../styles}", SERVICE)
        self.refused(f"mkdir styles; echo a={TOKEN} >styles/a; git add .", "has a, a file with the secret")
        self.refused("cp secrets/shop/keys/token styles/a", "has a, a copy of the secret")

    def test_what_is_compiled_for_this_machine_is_named(self):
        self.write("static/arm.node", "\x7fELF\2\1" + "\0" * 12)
        self.write("static/cart-1.0.dist-info/WHEEL", "Tag: cp311-cp311-linux_x86_64\n")
        self.write("static/fit-1.0.dist-info/WHEEL", "Tag: cp311-cp311-manylinux_2_28_x86_64\n")
        self.bundle(r"cp static/arm.node ~/x64.node; printf '\267\0' >>static/arm.node; git add .")
        self.assertRegex(self.said, "FL089.*for aarch64, and none for x86_64: static/arm.node")
        self.assertRegex(self.said, "FL089.*of this machine: cart-1.0\n")
        self.bundle(r"printf '\76\0' | cat ~/x64.node - >static/x64.node; git add .")
        self.assertNotIn("aarch64", self.said)

    def test_a_question_at_the_terminal_fails_at_once(self):
        self.step("read name </dev/tty")
        self.assertIn("ssh-agent: true", self.user.at_terminal("! timeout --foreground 60 imagegen build", "no prompt", ""))

    def test_an_early_cause_is_quoted(self):
        self.step("echo npm error Missing: cart; seq 40; false")
        self.refused("true", "status 1: npm error Missing: cart")

    def test_the_former_output_is_neither_copied_nor_committed(self):
        self.step("tar -c --exclude=./public . | tar -x -C public; git status -s >~/status")
        self.write("site/public/photo", "only-copy")
        self.assertNotIn(b"only-copy", self.bundle("", "--quiet").read_bytes())
        self.assertIn("FL099", self.said)
        self.assertEqual(self.user.run("cat ~/status site/.imagegen-kept/1/public/photo"), "only-copy")

    def test_a_link_neither_hides_tracked_files_nor_is_lost(self):
        self.bundle("mkdir ~/www; touch ~/www/photo; ln -s ~/www site/public")
        self.assertEqual(self.user.run("ls site/.imagegen-kept/1/public/"), "photo\n")
        self.user.edit("output: public", "output: up/static", SERVICE)
        self.refused("ln -s .. site/up", "git tracks up/static")
