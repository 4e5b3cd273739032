"""The markers of `fill` in a URL."""

from shop import FILES, SERVICE, ShopCase


class Markers(ShopCase):
    def test_only_a_password_that_the_profile_has_is_refused(self):
        self.user.edit("imagegen: 0.6.0}", "imagegen: 0.6.0}\nsecrets: {db: {kind: password}}")
        path = "profiles/shop/" + SERVICE
        for text, value, status in [
            ("pg://app:@A@@db/shop", "{secret-value: db}", 0), ("http://localhost:@A@/", "8000", 0),
            ("pg://app:@A@@db/shop", "hunter2", 1), ("pg://app:hunter2@@A@/shop", "{node: name}", 1),
            ("pg://app:@A@@db/shop pg://app:hunter2@db/old", "{secret-value: db}", 1),
        ]:
            self.write(path, FILES[path] + "user: shop\ncredentials: {db: {secret: db}}\n"
                       f"files: {{config: {{text: '{text}', fill: {{'@A@': {value}}}}}}}\n")
            self.assertEqual(self.user.run("imagegen check", status).count("error[FL041]"), status)

    def test_a_marker_is_not_a_password_if_another_profile_fills_it(self):
        path = "profiles/shop/" + SERVICE
        self.write(path, FILES[path] + "files: {config: {text: '@A@', fill: {'@A@': {node: name}}}}\n")
        node = "profiles/shop/nodes/web1.yaml"
        for text, status in [
            ("pg://app:@A@@db/shop", 0), ("pg://@A@:@A@@@A@:5432/shop", 0), ("http://localhost:@A@/", 0),
            ("pg://app:@A@db/shop", 1), ("pg://app:hunter@A@@db/shop", 1), ("pg://app:@A@hunter@db/shop", 1),
            ("pg://app:@A@@db/shop pg://app:hunter2@db/old", 1),
        ]:
            self.write(node, FILES[node] + f"override:\n  shop:\n    files:\n      config:\n        text: '{text}'\n")
            self.assertEqual(self.user.run("imagegen check", status).count("error[FL041]"), status, text)

    def test_a_password_in_a_later_url_of_a_file_is_refused(self):
        self.user.edit("imagegen: 0.6.0}", "imagegen: 0.6.0}\nsecrets: {db: {kind: password}}")
        path = "profiles/shop/" + SERVICE
        for url, count in [
            ("pg://app:hunter2@db/shop", 1), ("pg://app:@A@@db/shop", 0), ("smtp://mail:25 from shop@example.org", 0),
            ('["smtp://mail:25","shop@example.org"]', 0), ("ssh://git@host:22/shop", 0),
        ]:
            self.write(path, FILES[path] + "user: shop\ncredentials: {db: {secret: db}}\n"
                       f"files: {{config: {{text: 'https://shop/ {url} @A@', fill: {{'@A@': {{secret-value: db}}}}}}}}\n")
            self.assertEqual(self.user.run("imagegen check", count).count("error[FL041]"), count, url)

    def test_a_password_in_a_later_url_of_a_variable_or_a_command_is_refused(self):
        urls = "'https://shop/ pg://app:hunter2@db/shop'"
        node, service = "profiles/shop/nodes/web1.yaml", "profiles/shop/" + SERVICE
        for path, text, code, advice in [
            (service, FILES[service] + f"environment: {{LINKS: {urls}}}\n", "FL041", "{secret-value: NAME"),
            (node, FILES[node] + f"override: {{shop: {{environment: {{LINKS: {urls}}}}}}}\n", "FL041", "{secret-value: NAME"),
            (service, FILES[service].replace("server}]", f"server}}, {urls}]"), "FL042", "can read command lines"),
        ]:
            self.write(path, text)
            output = self.user.run("imagegen check", 1)
            self.assertIn(f"error[{code}]", output)
            self.assertIn(advice, output)
            self.write(path, FILES[path])

    def test_the_advice_for_a_password_in_a_command_line_works(self):
        self.user.edit("imagegen: 0.6.0}", "imagegen: 0.6.0}\nsecrets: {db: {kind: password}}")
        path = "profiles/shop/" + SERVICE
        self.write(path, FILES[path].replace("server}]", "server}, --password, hunter2]"))
        self.assertRegex(self.user.run("imagegen check", 1), r"(?s)error\[FL042\].*pass \{secret: NAME\}")
        corrected = FILES[path].replace("server}]", "server}, --password-file, {secret: db}]")
        self.write(path, corrected + "credentials: {db: {secret: db}}\n")
        self.assertNotIn("FL042", self.user.run("imagegen check"))
