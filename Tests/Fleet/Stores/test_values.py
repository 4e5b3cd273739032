"""`secrets set`, `show` and `replace`, given certificates, and offline CAs."""

import re

from checkout import TOKEN, StoreCase


class Values(StoreCase):
    def test_a_pipe_loses_one_line_end_and_a_file_none(self):
        self.assertEqual(self.one.show("shop/token"), TOKEN)
        for option, given, kept in [("", b"a\r\n", b"a"), ("", b" a\n\n", b" a\n"), ("--from <(cat)", b"a\0\n", b"a\0\n")]:
            self.one.run(f"imagegen secrets set token {option}", text=given)
            self.assertEqual(self.one.show("token"), kept)

    def test_a_terminal_does_not_show_what_is_typed(self):
        self.assertNotIn("typed", self.one.at_terminal("imagegen secrets set token", "Value of token", "typed"))
        self.assertEqual(self.one.show("token"), b"typed")

    def test_bad_input_changes_nothing(self):
        for line, cause, status in [
                ("false | imagegen secrets set token", "is empty", 1), ("echo | imagegen secrets set token", "is empty", 1),
                ("imagegen secrets set token --from /dev/zero", "larger than 1 MiB", 1),
                ("imagegen secrets set token --from missing.txt", "missing.txt", 3),
                ("echo x | imagegen secrets set data-key --yes", "wrong size", 1),
                ("echo x | imagegen secrets set tokn", "did you mean token", 1),
                ("imagegen secrets replace token", "secrets set shop/token", 1),
                ("imagegen secrets show token --node node01", "all nodes share", 2),
                ("imagegen secrets show token --renew", "no option `--renew`", 2), ("imagegen secrets set", "NAME is missing", 2)]:
            self.one.refuses(line, cause, status)
        for words in ["token hunter2", "token=hunter2"]:
            self.assertNotIn("hunter2", self.one.refuses(f"imagegen secrets set {words}", "command line", 2))

    def test_a_value_that_no_variable_can_hold_is_refused(self):
        self.one.edit("credentials:", "environment: {TOKEN: {secret-value: token}}\ncredentials:", "services/app.yaml")
        self.one.refuses("imagegen secrets set token", "NUL", text=b"a\0b")

    def test_a_line_end_or_byte_order_mark_in_a_variable_is_named_and_stays_until_the_help_is_followed(self):
        self.one.edit("credentials:", "environment: {TOKEN: {secret-value: token}}\ncredentials:", "services/app.yaml")
        for given in [b"abc\n", b"abc\r\n", b"\xef\xbb\xbfabc", b"abc\nuser: me"]:
            said = self.one.run("imagegen secrets set token --from -", text=given)
            self.assertRegex(said, "CE063.*variable TOKEN")
            self.assertEqual(self.one.show("token"), given)
            self.one.run(re.search("`(imagegen secrets show .*)`", said)[1])
            self.assertEqual(self.one.show("token"), b"abc")

    def test_every_command_of_an_offered_pipe_stays_with_the_store_that_was_given(self):
        self.one.edit("credentials:", "environment: {TOKEN: {secret-value: token}}\ncredentials:", "services/app.yaml")
        self.one.run("imagegen secrets set token && cp -a secrets '../a trial'", text=b"real")
        said = self.one.run("imagegen secrets set token --secrets '../a trial'", text=b"trial\nnote")
        self.one.run(re.search("`(imagegen secrets show .*)`", said)[1])
        self.assertEqual(self.one.show("token"), b"real")
        self.assertEqual(self.one.run("imagegen secrets show token --secrets '../a trial'"), "trial")

    def test_what_may_be_a_key_is_never_repeated_as_a_path(self):
        self.seal()
        key = self.one.run("base64 -w 0 ~/.ssh/id_ed25519")
        for line in [f"IMAGEGEN_IDENTITY={key} imagegen secrets show token", f"imagegen secrets show token --identity {key}",
                     f"imagegen secrets set token --from {key}", f"imagegen operators add three {key}",
                     f"imagegen secrets --passphrase-file {key}", f"imagegen secrets set admin --identity {key} <<<new"]:
            result = self.one.shell(line)
            self.assertNotEqual(result.returncode, 0)
            self.assertNotIn(key[100:130].encode(), result.stdout + result.stderr)

    def test_setting_the_same_value_changes_no_sealed_file(self):
        self.seal()
        self.one.run("for s in token admin data-key; do imagegen secrets show $s | imagegen secrets set $s --yes; done")
        self.assertEqual(self.one.run("git status --short"), "")

    def test_values_are_set_one_after_another(self):
        self.one.declare("a: {kind: given}\n  b: {kind: given}\n  c: {kind: hex32}")
        self.assertIn("secrets set shop/b", self.one.run("echo a | imagegen secrets set a"))
        self.assertEqual(len(self.one.show("c")), 65)
        self.one.run("echo b | imagegen secrets set b; imagegen secrets --check")

    def test_each_node_has_its_own_value(self):
        self.one.edit("kind: given", "kind: given, per: node")
        self.one.run("cd profiles/shop/nodes; sed 's/01/02/; s/11/12/' node01.yaml > node02.yaml")
        self.one.refuses("echo x | imagegen secrets set token", "--node", 2)
        self.one.run("for n in node01 node02; do echo $n | imagegen secrets set token --node $n; done")
        self.assertEqual(self.one.show("token --node node01") + self.one.show("token --node node02"), b"node01node02")

    def test_a_data_key_is_replaced_after_a_question_and_kept(self):
        self.one.refuses("imagegen secrets replace data-key", "--yes")
        self.one.refuses("head -c 32 /dev/urandom | imagegen secrets set data-key", "--yes")
        self.one.at_terminal("imagegen secrets replace data-key", "[y/N]", "y")
        second = self.one.show("data-key")
        self.one.run("imagegen secrets replace shop/data-key --yes")
        kept = [value for name, value in sorted(self.one.private().items()) if name.startswith("keys/replaced-")]
        self.assertEqual(kept, [self.values["keys/data-key"], second])


class GivenCertificates(StoreCase):
    def setUp(self):
        super().setUp()
        self.one.declare("site: {kind: given-certificate, names: [shop.example.org]}")

    def issue(self, file, name, time="now"):
        self.one.run(f"""faketime '{time}' openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=shop.example.org \
            -addext 'subjectAltName=DNS:{name}' -keyout ~/{file}.key -out ~/{file}.crt 2>/dev/null""")

    def chain(self):
        """A root, two intermediate CAs and a leaf; `expired` is the lower CA with a certificate that has ended."""
        self.one.run("""cd; new() { faketime "$1" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 "${@:3}" \
              -subj /CN=$2 -keyout $2.key -out $2.crt 2>/dev/null; }
            new yesterday root; new yesterday upper -CA root.crt -CAkey root.key; new yesterday lower -CA upper.crt -CAkey upper.key; new yesterday stranger
            new yesterday leaf -CA lower.crt -CAkey lower.key -addext subjectAltName=DNS:shop.example.org -addext basicConstraints=CA:false
            faketime '100 days ago' openssl req -x509 -key lower.key -days 90 -subj /CN=lower -CA upper.crt -CAkey upper.key -out expired.crt
            echo '<html>502 Bad Gateway</html>' >page.crt""")

    def test_every_certificate_of_a_chain_is_checked(self):
        self.chain()
        for file in ["expired.crt", "stranger.crt", "page.crt"]:
            self.one.refuses(f"imagegen secrets set site --from ~/leaf.crt --from ~/leaf.key --from ~/{file}", file)
        self.one.run("cat ~/leaf.* | imagegen secrets set site; cat ~/expired.crt >>secrets/shop/keys/given.site.crt")
        self.assertIn("CE039", self.one.run("imagegen secrets --check"))

    def test_pkcs7_and_pkcs12_give_the_same_files_as_pem(self):
        self.chain()
        self.one.run("""cd; cat upper.crt lower.crt >chain.pem; echo word >passphrase
            openssl crl2pkcs7 -nocrl -certfile chain.pem -outform DER -out chain.p7b
            openssl pkcs12 -export -in leaf.crt -inkey leaf.key -certfile chain.pem -passout file:passphrase -out all.pfx""")
        for words in ["--from ~/leaf.crt --from ~/leaf.key --from ~/chain.p7b", "--from ~/all.pfx --passphrase-file ~/passphrase"]:
            self.one.run(f"imagegen secrets set site {words}; cat ~/{{leaf,lower,upper}}.crt | cmp - secrets/shop/keys/given.site.crt")
            self.one.run("cmp ~/leaf.key secrets/shop/keys/given.site.key; rm secrets/shop/keys/given.site.*")

    def test_a_wrong_key_name_or_date_is_refused(self):
        self.issue("good", "shop.example.org")
        self.issue("other", "*.shop.example.org")
        self.issue("old", "shop.example.org", "100 days ago")
        for files, cause in [("good.crt other.key", "CE020"), ("other.*", "does not cover shop.example.org"),
                             ("old.*", "CE034"), ("good.crt", "0 private keys"), ("good.key", "no certificate")]:
            self.one.refuses(f"(cd; cat {files}) | imagegen secrets set site", cause)

    def test_the_key_never_gets_into_the_public_file(self):
        self.chain()
        self.one.run(r"(cd; cat upper.crt lower.crt leaf.key leaf.crt) | sed 's/$/\r/' | imagegen secrets set site")
        self.one.run("cat ~/{leaf,lower,upper}.crt | cmp - secrets/shop/keys/given.site.crt")
        self.assertRegex(self.one.run("imagegen secrets --check"), r"given.site.crt is valid until 2\d{3}-")

    def test_expired_certificates_are_replaced_one_after_another(self):
        self.one.declare("mail: {kind: given-certificate}")
        self.issue("now", "shop.example.org")
        self.issue("later", "shop.example.org", "+99 days")
        self.one.run("for s in site mail; do imagegen secrets set $s --from ~/now.crt --from ~/now.key; done")
        later = "faketime '+100 days' imagegen secrets"
        self.one.refuses(f"{later} --check", "CE034")
        self.one.run(f"for s in site mail; do cat ~/later.* | {later} set $s; done; {later} --check")


class OfflineAuthority(StoreCase):
    VERIFY = "openssl verify -CAfile secrets/shop/authorities/cluster.crt secrets/shop/node01/*.crt"

    def setUp(self):
        super().setUp()
        self.one.edit("days: 3650", "days: 3650, offline: true")
        self.one.run("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=next \
            -addext keyUsage=critical,keyCertSign -keyout ~/next.key -out ~/next.crt 2>/dev/null""")

    def test_the_key_is_only_needed_to_sign(self):
        self.seal()
        self.assertIn("CE060", self.one.run("imagegen secrets"))
        self.one.run("mv secrets/shop/authorities/cluster.key ~; imagegen secrets; imagegen secrets --check")
        self.one.refuses("imagegen secrets --renew", "--ca-key")
        self.one.refuses("imagegen secrets --renew --ca-key ~/next.key", "is not that of")
        self.assertIn("1 renewed", self.one.run(f"imagegen secrets --renew --ca-key ~/cluster.key; {self.VERIFY}"))
        self.assertEqual(self.one.run("ls secrets/shop/authorities"), "cluster.crt\n")

    def test_it_is_created_and_rotated_outside_the_store(self):
        self.one.run("rm -r secrets/shop/{authorities,node01}")
        self.one.refuses("imagegen secrets", "--ca-key")
        self.one.run(f"imagegen secrets --ca-key ~/first.key; {self.VERIFY}; [ $(stat -c %a ~/first.key) = 600 ]")
        rotate = "imagegen secrets --rotate cluster --step"
        self.one.refuses(f"{rotate} trust", "cluster.new.crt")
        self.one.run(f"install -m 644 ~/next.crt secrets/shop/authorities/cluster.new.crt; {rotate} trust")
        self.one.refuses(f"{rotate} sign", "--ca-key")
        self.one.run(f"{rotate} sign --ca-key ~/next.key; {rotate} retire; {self.VERIFY}")
        self.assertNotIn(".key", self.one.run("ls secrets/shop/authorities"))
