"""The page of `fluxpgctl ui` in Debian's Chromium."""
import base64
import contextlib
import json
import socket
import time

from cluster import ROOT
from waiting import run, wait_until

SCREENSHOTS = ROOT / "build/screenshots"
LOOKS = {"light": (1280, "light"), "dark": (1280, "dark"), "narrow": (380, "light")}


class Page:
    def __init__(self, driver):
        self.driver = driver
        self.look("light")

    def wait_whole(self):
        """Until the page has its script and all its styles, so that it will not load itself again."""
        from selenium.common.exceptions import TimeoutException

        def is_whole():
            with contextlib.suppress(TimeoutException):  # ChromeDriver's answer when a reload interrupts the script
                return self.driver.execute_script("""const styles = [...document.querySelectorAll('[rel=stylesheet]')];
                    try { return !!document.querySelector('#freshness time') && styles.every(link => link.sheet.cssRules.length); }
                    catch { return false; }""")
        wait_until("the page is whole", is_whole, timeout=120, step=0.2)

    def open(self, url):
        self.driver.get(url)
        self.wait_whole()

    def texts(self, selector):
        return self.driver.execute_script("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector)

    def text(self, selector):
        return " ".join(self.texts(selector))

    def wait_for(self, selector, text):
        try:
            wait_until(f"{selector} says {text}", lambda: text in self.text(selector), timeout=120, step=0.5)
        except AssertionError:
            self.screenshots("failure")
            raise

    def delay(self, change, daemons, knows, selector, text):
        """Makes a change. Returns the seconds from the first status that `knows` it until the page shows the text."""
        sockets = [f"/proc/{process_of(node)}/root/run/fluxpg/status.sock" for node in daemons]
        self.driver.execute_script("""const [selector, text] = arguments; window.watcher?.disconnect(); window.shownAt = 0;
            window.watcher = new MutationObserver(() => {
              if ([...document.querySelectorAll(selector)].some(e => e.textContent.includes(text))) window.shownAt ||= Date.now(); });
            window.watcher.observe(document.body, {subtree: true, childList: true});""", selector, text)
        change()
        known = wait_until("a daemon knows", lambda: any(knows(status_at(path)) for path in sockets) and time.time(), step=0.03)
        return wait_until(f"the page says {text}", lambda: self.driver.execute_script("return window.shownAt"), 60, 0.2) / 1000 - known

    def look(self, name):
        width, scheme = LOOKS[name]
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False})
        self.driver.execute_script("dispatchEvent(new Event('resize'))")

    def screenshots(self, name, looks=tuple(LOOKS)):
        """Saves the whole page in each look. Nothing may stick out, and each part must be drawn."""
        SCREENSHOTS.mkdir(parents=True, exist_ok=True)
        for look in looks:
            self.look(look)
            width, height = self.driver.execute_script("const e = document.documentElement; return [e.scrollWidth, e.scrollHeight]")
            clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
            shot = self.driver.execute_cdp_cmd("Page.captureScreenshot", {"captureBeyondViewport": True, "clip": clip})
            (SCREENSHOTS / f"{name}-{look}.png").write_bytes(base64.b64decode(shot["data"]))
            assert width <= LOOKS[look][0]
            assert "are not understood" not in self.text("main")
        self.look("light")

    @contextlib.contextmanager
    def without(self, file):
        """Requests for this file fail."""
        self.driver.execute_cdp_cmd("Network.enable", {})
        self.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": ["*/" + file]})
        yield
        self.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": []})

    def errors(self):
        """Leaves out the requests that Chromium aborts whenever a container's interface comes or goes. The page repeats them."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["level"] == "SEVERE" and "ERR_NETWORK_CHANGED" not in entry["message"]]


def process_of(node):
    return run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()


def status_at(path):
    """Much quicker than `docker exec`."""
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(10)
        daemon.connect(path)
        daemon.sendall(b'{"verb": "status", "format": "json"}\n')
        return json.loads(json.loads(daemon.makefile().readline())["body"])


@contextlib.contextmanager
def chromium():
    """A browser that reaches only 127.0.0.1."""
    from selenium import webdriver  # CI collects the tests without this package
    from selenium.webdriver.chrome.service import Service
    options = webdriver.ChromeOptions()
    options.ignore_local_proxy_environment_variables()
    # With this switch, Chromium would not ask again for a page whose request it aborted.
    options.add_experimental_option("excludeSwitches", ["enable-automation"])
    for flag in ("headless=new", "no-sandbox", "disable-gpu", "disable-dev-shm-usage", "hide-scrollbars", "no-proxy-server",
                 "disable-background-networking", "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
        options.add_argument("--" + flag)
    with webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options) as driver:
        yield Page(driver)
