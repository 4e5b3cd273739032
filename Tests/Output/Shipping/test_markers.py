"""The markers of `fill` in a URL."""

from shop import FILES, SERVICE, ShopCase


class Markers(ShopCase):
    def test_only_a_password_that_the_profile_has_is_refused(self):
        self.user.edit("name: shop}", "name: shop}\nsecrets: {db: {kind: password}}")
        path = "profiles/shop/" + SERVICE
        for text, value, status in [
            ("pg://app:@A@@db/shop", "{secret-value: db}", 0), ("http://localhost:@A@/", "8000", 0),
            ("pg://app:@A@@db/shop", "hunter2", 1), ("pg://app:hunter2@@A@/shop", "{node: name}", 1),
            ("pg://app:@A@@db/shop pg://app:hunter2@db/old", "{secret-value: db}", 1),
        ]:
            self.write(path, FILES[path] + "user: shop\ncredentials: {db: {secret: db}}\n"
                       f"files: {{config: {{text: '{text}', fill: {{'@A@': {value}}}}}}}\n")
            self.assertEqual(self.user.run("imagegen check", status).count("error[FL041]"), status)
