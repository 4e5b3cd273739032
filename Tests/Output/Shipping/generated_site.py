"""The shop with pages that a build step makes. The step also runs `~/then`, and once each `~/early` and `~/late`."""

from shop import SERVICE, ShopCase

PAGES = """service: shop
existing-unit: nginx
files:
  pages: {source: ../../site, path: /srv/www, build: {command: [sh, make], output: public, inputs: repository}}
"""
MAKE = """echo >>~/runs
once() { [ ! -e ~/"$1" ] || { mv ~/"$1" ~/now && (cd .. && sh -e ~/now); }; }
once early
mkdir public && cp -R pages ../static public
once late
[ ! -e ~/then ] || . ~/then
"""


class SiteCase(ShopCase):
    def setUp(self):
        super().setUp()
        for name, text in {"profiles/shop/" + SERVICE: PAGES, "site/make": MAKE, "site/pages/index.html": "first",
                           ".gitignore": "/out\n/secrets\npublic\n*.draft\n"}.items():
            self.write(name, text)
        self.user.edit("imagegen: 0.6.0}", "imagegen: 0.6.0}\nsecrets: {token: {kind: given}}")
        self.user.commit()

    def runs(self):
        return len((self.user.home / "runs").read_text())
