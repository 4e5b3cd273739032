"""`import csv`."""

from rack import FLEET, PASSWORD, RackCase

IMPORT = "imagegen import csv - profiles/rack"
HEADER = "Name,Serial,MAC,IP Address,BMC,BMC password,Remark\n"
FIRST = f"n1,0012,52:54:00:00:01:0a,10.1.0.11,10.9.0.11,{PASSWORD}€,Köln\n"
SECOND = f"n2,CZ2,,10.2.0.12,10.9.0.12,{PASSWORD},\n"
CLEAN = HEADER + FIRST + SECOND


class Forms(RackCase):
    def test_every_form_of_a_table_gives_the_same_files(self):
        lines = CLEAN.splitlines()
        forms = {encoding: CLEAN.encode(encoding) for encoding in ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252"]}
        forms |= {
            "CR": CLEAN.replace("\n", "\r"), "CRLF": CLEAN.replace("\n", "\r\n"), "no last line end": CLEAN[:-1],
            "semicolons": CLEAN.replace(",", ";"), "tabs": CLEAN.replace(",", "\t"),
            "sep": "sep=^\n" + CLEAN.replace(",", "^"), "padded": CLEAN.replace(",", " , "),
            "titles": '"Rack" 1; 2; 3\nName:,Bob\nCustomer,ACME\n\n' + CLEAN,
            "empty rows and columns": "".join(f",{line.replace(',', ',,')},\n,,\n\n" for line in lines),
            "joined": f"\ufeff{HEADER}{SECOND}# page 2\n\ufeff{HEADER}{FIRST}{SECOND}",
            "reversed": "\n".join(",".join(line.split(",")[::-1]) for line in lines),
            "quoted": "\n".join('"' + line.replace(",", '","') + '"' for line in lines).replace("Köln", 'a,\n""b""'),
            "blanks": CLEAN.replace(" ", "\xa0").replace("n1,0012", "N1\xa0,\u200b0012 "),
            "formula": CLEAN.replace("0012", '="0012"').replace("CZ2", '"=""CZ2"""'),
            "NetBox": CLEAN.replace(",,", ",—,").replace(".11,", ".11/24,").replace("52:54:00:00:01:0a", "5254.0000.010A"),
        }
        for name, table in forms.items():
            with self.subTest(name):
                self.assertIn("input: Remark; --column", self.shell(f"rm -rf profiles/rack/nodes secrets; {IMPORT}", text=table))
                self.assertEqual(self.shell("cat profiles/rack/nodes/*"), (
                    'node: n1\nmac: "52:54:00:00:01:0a"\naddresses: {lan: 10.1.0.11}\nnetboot: {serial: "0012"}\n'
                    "power: {address: 10.9.0.11}\n"
                    'node: n2\naddresses: {storage: 10.2.0.12}\nnetboot: {serial: "CZ2"}\npower: {address: 10.9.0.12}\n'))
                self.assertIn(f"{PASSWORD}€".encode(), [content for content, _ in self.files().values()])

    def test_what_is_ambiguous_is_refused_at_its_place(self):
        rows = {
            SECOND.replace("CZ2", '"5,25E+11"'): "2 (Serial): the cell is a number in scientific notation",
            SECOND.replace("CZ2", "12.0"): "2 (Serial): the cell is a number with a point",
            SECOND.replace("CZ2", '"CZ2'): "2 (Serial): the cell begins with a quotation mark",
            SECOND.replace("CZ2", '"a\nmode: join"'): "2 (Serial): the cell has a line break",
            SECOND.replace("CZ2", "0012"): "2 (Serial): machine serial … is already used by n1",
            SECOND.replace("n2", "../n2"): "1 (Name): the cell is not a node's name",
            SECOND.replace("n2", ""): "1 (Name): the row has values, but no name",
            SECOND.replace("10.2.", "10.3."): "4 (IP Address): no network of the fleet contains 10.3.0.12",
            SECOND.replace("10.2.0.12", "10.1.0.11"): "4 (IP Address): address 10.1.0.11 is already used by n1",
            SECOND.replace("10.9.0.12", ""): "6 (BMC password): n2 has a password, but no BMC",
            SECOND.replace(PASSWORD, PASSWORD + " "): "6 (BMC password): the cell has a blank",
            SECOND.replace(PASSWORD, "#NAME?"): "6 (BMC password): the cell has the error of a spreadsheet's formula",
            FIRST.replace(":0a", ":0b"): "3 (MAC): n1 has another mac in row 2",
            f"n2,CZ2,{PASSWORD},,,,": "3 (MAC): the cell is not a",
            f"n2,CZ2,,10.1.0.12,{PASSWORD},,": "6 (BMC password): the password is missing, and may have slipped",
            f"n2,{PASSWORD}": "3 (MAC): the row has 2 of the header's 7 cells",
            f"n2,,,,,,,{PASSWORD}": "8: the row has a value behind the last column",
            SECOND.replace(",", ";"): "1 (Name): the whole row is in one cell",
            "n2,,,,,10.9.0.12,": "6 (BMC password): the cell is an address",
            "Total,1,,,,,": "1 (Name): the row looks like a heading or a total",
            "Name,MAC,Serial": "1 (Name): another header begins here",
        }
        for row, cause in rows.items():
            with self.subTest(cause):
                self.changes_nothing(IMPORT, f"input:3:{cause[0]}: error", "row 3, column " + cause, "help: ",
                                     text=HEADER + FIRST.replace("Köln", '"two\nlines"') + row)

    def test_a_file_that_cannot_be_read_safely_is_refused(self):
        for table, cause in [
            (b"PK\3\4\0\0", ".xlsx"), (CLEAN.encode("utf-32"), "not text"), ("\n", "is empty"), (HEADER, "no node follows"),
            (FIRST, "no header"), (f"n1,device,{PASSWORD}\n", "column 3"), (FIRST + HEADER + SECOND, "above the header"),
            (f"Name,Serial,iLO Passwort\nn1,A1,a\nn2,{PASSWORD},\n", "may have slipped"),
            (b"\xef\xbb\xbfSerial,Name\nA\xff,n1\n", "a damaged character"),
            (b"x" * (16 << 20) + b"\n", "larger than 16 MiB"), ("Name\n" + "n\n" * 50_001, "more than 50000 rows"),
        ]:
            with self.subTest(cause):
                self.changes_nothing(IMPORT, cause, "help: ", text=table)

    def test_tables_of_netbox_are_joined_by_device(self):
        (self.path / "devices.csv").write_text("Name,Role,Serial number,IP Address,IPv4 Address\n"
                                               "n1,Server,A1,10.1.0.11/24,10.1.0.11/24\n")
        self.shell("imagegen import csv devices.csv - profiles/rack; imagegen check",
                   text="Name,Device,Mode,Primary MAC\neno1,n1,Access,52:54:00:00:01:0A\neno2,n1,,\n")
        self.assertEqual(self.shell("cat profiles/rack/nodes/*"),
                         'node: n1\nmac: "52:54:00:00:01:0a"\naddresses: {lan: 10.1.0.11}\nnetboot: {serial: "A1"}\n')

    def test_columns_can_be_named_and_ignored(self):
        table = f"Gerät;Name;Serial;iLO;Kennwort;disk;facter\nn1;Bob;x/y;ilo1;{PASSWORD};a.nix;a.json\n"
        line = IMPORT + " --column gerät=node --column Serial= --column iLO=power.address --column Kennwort=power.secret"
        self.changes_nothing(line + " --column Typo=mac", "no table has the header Typo", status=2, text=table)
        self.changes_nothing(line + " --column disk=disk.file", "not a key that a table can set", status=2, text=table)
        self.assertIn("Name, Serial, disk, facter", self.shell(line, text=table))
        self.assertEqual(self.node("n1"), "node: n1\npower: {address: ilo1}\n")

    def test_a_cell_stays_text(self):
        texts = ["null", "no", "~", "!!str &a *b", "{secret: bmc}", "a}, mode: join #", "${node} {{ x }} \\n 'a\"", "0x1F"]
        table = "Name\t" + "\t".join(f"sysctl.a.b{index}" for index in range(len(texts))) + "\nnull\t" + "\t".join(texts)
        self.shell(IMPORT, text=table)
        values = self.document("imagegen check --explain null")["values"]
        self.assertEqual([value["value"] for value in values if value["path"].startswith("sysctl")], texts)

    def test_a_dry_run_and_json_say_what_would_be_written(self):
        self.changes_nothing(IMPORT + " --dry-run", "would create profiles/rack/nodes/n2.yaml", status=0, text=CLEAN)
        result = self.document(IMPORT, text=CLEAN)
        self.assertEqual((result["summary"]["created"], result["summary"]["passwords"], result["incomplete"]), (2, 2, ["n2"]))
        result = self.document(IMPORT, 1, CLEAN.replace("CZ2", PASSWORD))
        self.assertEqual([(found["code"], found["line"], found["column"]) for found in result["diagnostics"]],
                         [("IM004", 3, 2)])


class ExistingFiles(RackCase):
    def test_a_file_keeps_its_layout(self):
        for text in [
            '# top\nnode: n1  # one\n\nnetboot:\n    tagged: true # two«\n    serial: "A1"»\n# end\n',
            '\ufeffnode: n1«\r\nnetboot: {serial: "A1"}»\r\n', '---\nnode: n1«\nnetboot: {serial: "A1"}»',
            '{node: n1, netboot: {tagged: true«, serial: "A1"», }}\n', 'netboot:« {serial: "A1"}» # later\nnode: n1\n',
            'node: n1\nnetboot: {«serial: "A1"»}\n', 'node: n1\npackages:\n- curl«\nnetboot: {serial: "A1"}»\n...\n',
        ]:
            with self.subTest(text):
                start, added, end = text.replace("»", "«").split("«")
                self.write("nodes/n1.yaml", start + end)
                self.shell(IMPORT, text="Name,Serial\nn1,A1\n")
                self.assertEqual(self.node("n1"), start + added + end)

    def test_values_are_compared_by_meaning_also_those_of_roles(self):
        self.write("roles/big.yaml", "role: big\nmachine: {memory: 8GiB}\n")
        self.write("nodes/n1.yaml", "node: n1\nroles: [big]\nnetboot: null\n"
                   "links: {up: {bond: [52-54-00-00-01-0A, 52-54-00-00-01-0B], addresses: {lan: 10.1.0.11/24}}}\n")
        table = "Name,MAC,IP Address,machine.memory\nn1,5254.0000.010b,10.1.0.11,8192MiB\n"
        self.changes_nothing(IMPORT + " --role big", "1 unchanged", status=0, text=table)
        self.changes_nothing(IMPORT, "which has 8GiB", "roles/big.yaml:2", text=table.replace("8192", "4096") + "n2,,,\n")
        self.changes_nothing(IMPORT, "which has none", text="Name,Serial\nn1,A1\n")
        self.changes_nothing(IMPORT + " --role small", "no role named small", text=table)
        self.shell(IMPORT + " --role big", text=table + "n2,,,8G\n")
        self.assertEqual(self.node("n2"), "node: n2\nroles: [big]\n")

    def test_a_file_that_cannot_be_written_leaves_all_as_they_were(self):
        self.write("nodes/n1.yaml", "node: n1\n")
        self.write("nodes/n2.yaml", "node: n2\n" + "# long\n" * 200)
        self.changes_nothing(f"trap '' XFSZ; ulimit -f 1; {IMPORT}", "n2.yaml", status=3, text=CLEAN)

    def test_a_store_that_cannot_be_written_takes_the_files_back(self):
        self.write("nodes/n1.yaml", "node: n1\n")
        self.shell(f"trap '' XFSZ; ulimit -f 1; {IMPORT}", 3, CLEAN.replace("€", "x" * 2000))
        self.assertEqual(self.shell("cat profiles/rack/nodes/*"), "node: n1\n")


class Passwords(RackCase):
    def test_an_encrypted_store_gains_passwords_and_never_changes_one(self):
        self.shell(IMPORT, text=HEADER + FIRST)
        self.shell("imagegen secrets rack; mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519\n"
                   "imagegen operators add ann .ssh/id_ed25519.pub")
        self.shell(IMPORT, text=CLEAN)
        self.assertEqual([path for path, (content, _) in self.files().items() if PASSWORD.encode() in content], [])
        self.shell("imagegen secrets show bmc --node n2 >shown; cmp shown -", text=PASSWORD)
        self.changes_nothing(IMPORT, "2 unchanged", status=0, text=CLEAN)
        other = CLEAN.replace("€", "$")
        said = self.changes_nothing(IMPORT, "row 2, column 6 (BMC password): the password differs", text=other)
        self.shell(said.split("`")[-2], text=PASSWORD + "$")
        self.changes_nothing(IMPORT, status=0, text=other)

    def test_a_shared_secret_takes_one_password(self):
        self.write("fleet.yaml", FLEET.replace(", per: node", ""))
        self.changes_nothing(IMPORT, "row 3, column 6", "per: node", text=CLEAN)
        self.assertIn("passwords in the secret store: 1", self.shell(IMPORT, text=CLEAN.replace("€", "")))
