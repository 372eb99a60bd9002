"""The status page in Chromium."""

import contextlib

from fwlab import profile, tunnel
from fwlab.shell import LabError

TIMEOUT = 60
SCREENSHOTS = profile.ROOT / ".build-screenshots"
LISTEN = f'[monitor]\nlisten = "0.0.0.0:{tunnel.PAGE_PORT}"\n'


class Page:
    """One tab that is never reloaded, so every check also tests the live update."""

    def __init__(self, drill, url):
        # Imported here, so that the other drills and the demo need no browser.
        from selenium import webdriver
        from selenium.webdriver.chrome.service import Service

        options = webdriver.ChromeOptions()
        options.ignore_local_proxy_environment_variables()
        # Chromium's sandbox does not support root, which the lab needs.
        for flag in ("headless", "no-sandbox", "disable-gpu", "disable-dev-shm-usage", "hide-scrollbars"):
            options.add_argument(f"--{flag}")
        options.add_argument("--no-proxy-server")
        options.add_argument("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
        self.drill = drill
        self.browser = webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)
        self.browser.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": "UTC"})
        self.browser.get(url)

    def close(self):
        self.browser.quit()

    def texts(self, selector):
        script = "return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)"
        return self.browser.execute_script(script, selector)

    def shows(self, selector, *words):
        def found():
            texts = self.texts(selector)
            if not any(all(word in text for word in words) for text in texts):
                raise LabError(f"it shows {texts} under {self.texts('#verdict')}")
            return True

        self.drill.until(f"{selector} to show {words}", found, TIMEOUT, 0.5)

    def capture(self, name, width=1200, height=1500, scheme="light"):
        command = self.browser.execute_cdp_cmd
        screen = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600}
        command("Emulation.setDeviceMetricsOverride", screen)
        command("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
        SCREENSHOTS.mkdir(exist_ok=True)
        self.browser.save_screenshot(str(SCREENSHOTS / f"{name}.png"))
        needed = self.browser.execute_script("return document.documentElement.scrollWidth")
        self.drill.check(needed <= width, f"the page needs {needed} pixels on a screen of {width}")
        self.drill.mark(f"page: {name}")


@contextlib.contextmanager
def status_page(drill, node):
    """The page of a node whose monitor runs with LISTEN."""
    drill.until("the status page", lambda: tunnel.get(node, "/v1/overview"), TIMEOUT)
    with tunnel.page(node) as url, contextlib.closing(Page(drill, url)) as page:
        yield page
