"""Redmine, MediaWiki and Django's admin site from Debian, and a small shop of ours on SQLAlchemy, each with a user who is logged in.

An object is one copy of an application, which uses port 6432 of one node. Each method in READS and WRITES makes one request, checks
what it showed or saved, and returns its seconds. A save changes other rows than the pages show, so that these do not grow.
"""
import json
import pathlib
import re
import secrets
import time
import urllib.parse
import urllib.request

from applications import (MEDIAWIKI, MEDIAWIKI_CONFIGURES, REDMINE, REDMINE_DATA, REDMINE_STARTS, install_mediawiki,
                          mediawiki_options, url_of)
from distant import PROGRAMS, client_options
from ports.distances import pid_of
from waiting import run, wait_until


class Site:
    def __init__(self, image, node, host, database):
        """`database` is a session of the primary, in which the saves are checked."""
        self.image, self.node, self.host, self.database = image, node, host, database
        self.container = self.token = self.seconds = None
        self._browser = urllib.request.OpenerDirector()  # uses no proxy, and follows no redirection
        self._browser.add_handler(urllib.request.HTTPHandler())
        self._browser.add_handler(urllib.request.HTTPCookieProcessor())

    def serve(self, script, options, path):
        self.container = self.node.cluster.run_beside(self.host, "sh", "-ec", script, image=self.image, args=options)
        wait_until(f"{type(self).__name__} answers beside {self.node}", lambda: self.ask(path), step=0.5)

    def ask(self, path, form=None, status=200):
        began, data = time.monotonic(), form and urllib.parse.urlencode(form).encode()
        with self._browser.open(f"http://{self.node.cluster.subnet}.{self.host}{path}", data, timeout=120) as answer:
            text = answer.read().decode()
        self.seconds = time.monotonic() - began
        assert answer.status == status, f"{path} answered {answer.status}: {text[:2000]}"
        return text

    def shows(self, path, *wanted):
        text = self.ask(path)
        missing = [part for part in wanted if part not in text]
        assert not missing, f"{path} beside {self.node} lacks {missing}"
        return self.seconds

    def saved(self, query, text):
        assert self.database.sql(query, [text]) == 1, f"{type(self).__name__} beside {self.node} did not save {text}"
        return self.seconds

    def field(self, path, name):
        return re.search(f'name="{name}" (?:value|content)="([^"]+)"', self.ask(path))[1]

    def settle(self):
        """Waits for work that goes on after an answer."""


class Redmine(Site):
    """Puma in the environment `production`, with the pool and the prepared statements of Rails."""
    PACKAGES, READS, WRITES = REDMINE, ("list", "issue"), ("comment",)
    DATA = f"""{REDMINE_DATA}
User.current = admin = User.find_by_login('admin')
shop = Project.create!(name: 'Shop', identifier: 'shop')
(1..25).each {{ |n| Issue.create!(project: shop, tracker: Tracker.first, author: admin, subject: "Order #{{n}} is late") }}
(1..3).each {{ |n| Journal.create!(journalized: Issue.find(1), user: admin, notes: "Reminder #{{n}}") }}"""

    def start(self, is_first):
        self.serve(REDMINE_STARTS, [f"--env=DATABASE_URL={url_of(self.node)}"], "/login")
        if is_first:
            run("docker", "exec", "--env=RAILS_ENV=production", "--workdir=/usr/share/redmine", self.container, "bin/rails", "runner",
                self.DATA)
        self.ask("/login", {"username": "admin", "password": "admin", "authenticity_token": self.field("/login", "csrf-token")}, 302)
        self.token = self.field("/issues/1", "csrf-token")

    def list(self):
        return self.shows("/projects/shop/issues", "Logged in as", *(f"Order {n} is late" for n in range(1, 26)))

    def issue(self):
        return self.shows("/issues/1", "Logged in as", "Order 1 is late", "Reminder 1", "Reminder 3")

    def comment(self):
        text = secrets.token_hex(8)
        self.ask("/issues/2", {"_method": "patch", "authenticity_token": self.token, "issue[notes]": text}, 302)
        return self.saved("SELECT count(*) FROM journals WHERE journalized_id = 2 AND notes = %s", text)


class MediaWiki(Site):
    """Apache with mod_php and OPcache. Each request opens a connection, and no request runs jobs.

    The main cache is each copy's own APCu. Sessions and parsed articles are in the database, which is all that the copies share.
    """
    PACKAGES, READS, WRITES = f"{MEDIAWIKI} apache2 libapache2-mod-php php-apcu", ("article",), ("edit",)
    STARTS = f"""{MEDIAWIKI_CONFIGURES}
cat >> /etc/mediawiki/LocalSettings.php <<'END'
$wgMainCacheType = CACHE_ACCEL;
$wgSessionCacheType = $wgParserCacheType = CACHE_DB;
$wgCacheDirectory = '/var/cache/mediawiki';
$wgJobRunRate = 0;
END
sed -i 's,/var/www/html,/var/lib/mediawiki,' /etc/apache2/sites-available/000-default.conf
exec apache2ctl -D FOREGROUND"""
    ARTICLE = "".join(f"== Step {n} ==\nPack parcel {n}, and see the [[Main Page]] and [[Depot {n}]].\n" for n in range(1, 11))

    def api(self, **values):
        return json.loads(self.ask("/api.php", {"format": "json", **values}))

    def start(self, is_first):
        shared = self.node.cluster.folder / "mediawiki"
        if is_first:
            install_mediawiki(self.image, self.node, shared)
        self.serve(self.STARTS, mediawiki_options(self.node, shared), "/api.php?action=query&format=json")
        token = self.api(action="query", meta="tokens", type="login")["query"]["tokens"]["logintoken"]
        answer = self.api(action="clientlogin", username="Admin", password="a-long-test-password", logintoken=token,
                          loginreturnurl="http://wiki/")
        assert answer["clientlogin"]["status"] == "PASS", answer
        self.token = self.api(action="query", meta="tokens")["query"]["tokens"]["csrftoken"]
        if is_first:
            self.save("Shipping", self.ARTICLE)

    def save(self, title, text):
        answer = self.api(action="edit", title=title, text=text, token=self.token)
        assert answer.get("edit", {}).get("result") == "Success", answer

    def article(self):
        return self.shows("/index.php?title=Shipping", '"wgUserName":"Admin"', "Pack parcel 1,", "Pack parcel 10,")

    def edit(self):
        text = self.ARTICLE + secrets.token_hex(8)
        self.save("Draft", text)
        return self.saved("SELECT count(*) FROM mediawiki.text WHERE old_text = %s", text)

    def settle(self):
        """MediaWiki updates links and counters after its answer, with locks that would delay the next request."""
        sockets = pathlib.Path(f"/proc/{pid_of(self.container)}/net/tcp")
        wait_until("MediaWiki has closed its connections", lambda: f":{6432:04X} 01 " not in sockets.read_text(), step=0.1, quiet=True)


class Django(Site):
    """The project that `startproject` makes, under Gunicorn, with DEBUG off and CONN_MAX_AGE=600. The pages are those of its users."""
    PACKAGES, READS, WRITES = "RUN add-packages python3-django python3-psycopg gunicorn", ("list", "detail"), ("save",)
    ATOMIC_REQUESTS = False
    STARTS = """cd /srv; django-admin startproject shop .
cat >> shop/settings.py <<'END'
DEBUG = False
ALLOWED_HOSTS = ['*']
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'NAME': 'appdb', 'CONN_MAX_AGE': 600, 'ATOMIC_REQUESTS': %s}}
END
python3 manage.py migrate
exec gunicorn --bind 0.0.0.0:80 shop.wsgi"""
    DATA = """from django.contrib.auth.models import User
User.objects.create_superuser('admin', password='admin')
for n in range(2, 26): User.objects.create_user(f'clerk{n}', f'clerk{n}@shop.example')"""

    def start(self, is_first):
        self.serve(self.STARTS % self.ATOMIC_REQUESTS, client_options(self.node), "/admin/login/")
        if not self.database.sql("SELECT count(*) FROM auth_user"):  # Django and AtomicDjango share their tables
            run("docker", "exec", self.container, "python3", "/srv/manage.py", "shell", "-c", self.DATA)
        token = self.field("/admin/login/", "csrfmiddlewaretoken")
        self.ask("/admin/login/", {"username": "admin", "password": "admin", "csrfmiddlewaretoken": token}, 302)
        self.token = self.field("/admin/", "csrfmiddlewaretoken")

    def list(self):
        return self.shows("/admin/auth/user/", "25 users", *(f">clerk{n}<" for n in range(2, 26)))

    def detail(self):
        return self.shows("/admin/auth/user/2/change/", 'value="clerk2@shop.example"', "Can add group")

    def save(self):
        text = secrets.token_hex(8)
        self.ask("/admin/auth/user/3/change/", {"csrfmiddlewaretoken": self.token, "username": "clerk3", "last_name": text,
                                                "date_joined_0": "2020-01-01", "date_joined_1": "12:00"}, 302)
        return self.saved("SELECT count(*) FROM auth_user WHERE id = 3 AND last_name = %s", text)


class AtomicDjango(Django):
    """The same, with each view in a transaction."""
    ATOMIC_REQUESTS = True


class Shop(Site):
    """Our own programs/shop.py, on Flask-SQLAlchemy and psycopg2 under Gunicorn."""
    PACKAGES, READS, WRITES = "RUN add-packages python3-flask-sqlalchemy python3-psycopg2 gunicorn", ("order",), ("note",)

    def start(self, is_first):
        install = "python3 -m flask --app shop install;" if is_first else ""
        self.serve(f"cd /programs; {install} exec gunicorn --bind 0.0.0.0:80 shop:app",
                   [PROGRAMS, f"--env=DATABASE_URL={url_of(self.node)}"], "/login/admin")

    def order(self):
        return self.shows("/orders/1", "Logged in as admin", "Order 1 of 25, for Customer 1<", "Parcel 10", "admin: Reminder 3")

    def note(self):
        text = secrets.token_hex(8)
        self.ask("/orders/2/notes", {"text": text}, 302)
        return self.saved("SELECT count(*) FROM note WHERE order_id = 2 AND text = %s", text)


SITES = {"redmine": Redmine, "mediawiki": MediaWiki, "django": Django, "django_atomic": AtomicDjango, "our_sqlalchemy_shop": Shop}
