// The page for everybody: keyboard, screen readers, themes and phones.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { describe } from "node:test";
import {
  checked, downloadBy, eventually, EXAMPLES, expectCount, expectFits, expectFocus, expectNoBarriers, findings, importValues, openFindings,
  ready, replicas, screenshot, show, test, useBrowser,
} from "./page.mjs";

useBrowser();

/** An element of each tab that is there once the tab has its content. */
const CONTENT = { Diagram: ".pod", Manifests: ".line", Changes: ".changes:has(.difference) .plan .outcome", Install: ".command" };
const TABS = Object.keys(CONTENT);
const open = async (page, tab) => {
  await show(page, tab);
  await page.locator(CONTENT[tab]).first().waitFor();
};
const openAllSettings = async (page) => {
  await page.getByRole("radio", { name: "All", exact: true }).check();
  await page.locator(".group:not([open]) > summary").evaluateAll((all) => all.forEach((summary) => summary.click()));
  await expectCount(page.locator(".group > summary:only-child"), 0);
};

test("the keyboard reaches everything", async (page) => {
  const focusedText = () => page.evaluate(() => document.activeElement?.textContent);
  await page.keyboard.press("Tab");
  assert.equal(await focusedText(), "Skip to the result");
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.activeElement?.id === "result");
  await page.keyboard.press("Tab");
  await page.keyboard.press("ArrowRight");
  assert.equal(await focusedText(), "Diagram");
  await page.locator(".pod").first().waitFor();
  // The lines of "What you get" come before the pods.
  for (let step = 0; step < 8; step += 1) {
    await page.keyboard.press("Tab");
    if (await page.evaluate(() => document.activeElement?.classList.contains("pod"))) break;
  }
  await page.keyboard.press("ArrowRight");
  assert.match(await page.evaluate(() => document.activeElement?.getAttribute("aria-label") ?? ""), /rqlite-1/);
  // The editor doesn't keep the Tab key for itself.
  await show(page, "values.yaml");
  await page.locator(".cm-content").focus();
  await page.keyboard.press("Tab");
  assert.equal(await page.evaluate(() => document.querySelector(".codemirror")?.shadowRoot?.activeElement ?? null), null);
}, { isNew: true });

for (const theme of ["light", "dark"]) {
  test(`there are no barriers in the ${theme} theme`, async (page) => {
    await replicas(page).fill("4");
    await checked(page);
    assert.ok(await page.getByText("rqlite on Kubernetes").isVisible());
    for (const tab of TABS) {
      await open(page, tab);
      await expectFits(page, tab);
      await expectNoBarriers(page);
      await screenshot(page, `${tab.toLowerCase()}-${theme}`);
    }
    await openAllSettings(page);
    await expectNoBarriers(page);
    await show(page, "values.yaml");
    await page.locator(".cm-content").waitFor();
    await expectNoBarriers(page);
    await screenshot(page, `values-${theme}`);
    await page.locator(".cm-content").press("Control+f");
    await page.getByRole("textbox", { name: "Find" }).waitFor();
    await expectNoBarriers(page);
    await page.keyboard.press("Escape");
    await page.getByRole("button", { name: "Share" }).click();
    await page.getByRole("textbox", { name: "Link" }).waitFor();
    await expectNoBarriers(page);
    await page.keyboard.press("Escape");
    await page.getByRole("button", { name: "Import" }).click();
    await page.getByRole("textbox", { name: "Text" }).waitFor();
    await expectNoBarriers(page);
  }, { colorScheme: theme });
}

test("every field has its own name, and groups have names", async (page) => {
  await openAllSettings(page);
  await page.getByRole("group", { name: "Examples" }).waitFor();
  const names = await page.locator(".field [aria-label]").evaluateAll((all) => all.map((element) => element.ariaLabel));
  assert.ok(names.length > 400);
  assert.deepEqual(names.filter((name, index) => names.indexOf(name) !== index), []);
  assert.ok(names.includes("Services › Client › Name"));
});

test("the theme can be selected and is remembered", async (page) => {
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const light = await background();
  await page.getByLabel("Theme").selectOption("dark");
  assert.notEqual(await background(), light);
  await page.reload();
  await ready(page);
  assert.notEqual(await background(), light);
});

test("a message that is repeated is shown for its full time again", async (page) => {
  await page.clock.install();
  await open(page, "Install");
  const copy = page.locator(".command").first().getByRole("button");
  const notice = page.locator(".banner.notice", { hasText: "Copied" });
  await copy.click();
  await notice.waitFor();
  await page.clock.fastForward(8000);
  await copy.click();
  await page.evaluate(() => navigator.clipboard.readText()); // by then the text is copied
  await page.clock.fastForward(8000);
  assert.equal(await notice.count(), 1);
  await page.clock.fastForward(8000);
  await notice.waitFor({ state: "detached" });
});

describe("on a phone", () => {
  const phone = (width, height) => ({ viewport: { width, height }, hasTouch: true, isMobile: true });
  const half = (page, name) => page.getByRole("button", { name });

  test("findings are visible, and counted where the result is open", async (page) => {
    await replicas(page).fill("three");
    await checked(page);
    await page.evaluate(() => scrollTo(0, 0));
    assert.ok(await findings(page).getByText("1 error").evaluate((total) => total.getBoundingClientRect().bottom < innerHeight));
    await half(page, "Result").click();
    await half(page, "Settings 1 error").waitFor();
  }, phone(320, 640));

  for (const [width, height] of [[320, 640], [390, 844]]) {
    test(`of ${width} pixels the header is one line, and hides the release unless it has errors`, async (page) => {
      const header = page.locator("header");
      const isOneLine = async () => (await header.boundingBox()).height < height / 10;
      const name = page.getByLabel("Release name");
      const more = page.getByRole("button", { name: "More", exact: true });
      assert.ok(await isOneLine());
      assert.ok(!(await name.isVisible()));
      for (const action of ["Undo", "Redo", "Import", "Share"]) await header.getByRole("button", { name: action }).waitFor();
      await expectNoBarriers(page);
      await screenshot(page, `phone-${width}`);
      for (const stop of ["Skip to the result", "More"]) {
        await page.keyboard.press("Tab");
        assert.equal(await page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent), stop);
      }
      await page.keyboard.press("Enter");
      await page.keyboard.press("Tab");
      await expectFocus(name);
      assert.ok(await page.getByLabel("Theme").isVisible());
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
      await expectNoBarriers(page);
      await screenshot(page, `phone-${width}-more`);
      await name.fill("RQ");
      await checked(page);
      await more.click();
      assert.equal(await more.getAttribute("aria-expanded"), "true");
      await (await openFindings(page)).getByRole("button").first().click();
      await expectFocus(name);
      await name.fill("rqdb");
      await checked(page);
      await expectFocus(name);
      await more.click();
      assert.ok(await isOneLine());
    }, { ...phone(width, height), isNew: true });
  }

  test("no field is wider than its card, and Copy covers no command", async (page) => {
    const misplaced = () => page.evaluate(() => {
      const outside = [...document.querySelectorAll(".panel :is(input, select, textarea, button)")].filter((element) => {
        const card = element.closest(".entry, .field, .question, .checklist > li")?.getBoundingClientRect();
        const { left, right, width } = element.getBoundingClientRect();
        const limit = Math.min(card?.right ?? Infinity, element.closest(".panel").getBoundingClientRect().right);
        return card !== undefined && width > 0 && element.role !== "tab" && (left < card.left - 1 || right > limit + 1);
      });
      const covering = [...document.querySelectorAll(".command-head button")].filter((button) => {
        const [one, text] = [button, button.closest(".command").querySelector("pre")].map((element) => element.getBoundingClientRect());
        return one.left < text.right && text.left < one.right && one.top < text.bottom && text.top < one.bottom;
      });
      return [...outside, ...covering].map((element) => element.ariaLabel ?? (element.name || element.textContent));
    });
    for (const name of ["Yes", "To S3", "by IP address", "by host name"]) {
      await page.getByRole("radio", { name }).check();
      await checked(page);
      assert.deepEqual(await misplaced(), [], name);
    }
    await half(page, "Result").click();
    await open(page, "Install");
    assert.deepEqual(await misplaced(), []);
    await half(page, "Settings").click();
    await show(page, "All settings");
    await openAllSettings(page);
    for (const name of readdirSync(EXAMPLES)) {
      await importValues(page, readFileSync(`${EXAMPLES}/${name}`, "utf8"));
      assert.deepEqual(await misplaced(), [], name);
    }
  }, { ...phone(320, 640), isNew: true });

  test("nothing is wider than the screen", async (page) => {
    const width = () => page.evaluate(() => document.documentElement.scrollWidth);
    assert.equal(await width(), 320);
    await expectNoBarriers(page);
    await screenshot(page, "phone-form");
    await replicas(page).fill("4");
    await half(page, "Result").click();
    for (const tab of TABS) {
      await open(page, tab);
      assert.equal(await width(), 320, tab);
      await expectFits(page, tab);
    }
    // Elsewhere the bar at the bottom covers a part of the page.
    await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
    await expectNoBarriers(page);
    await show(page, "Diagram");
    await screenshot(page, "phone-diagram");
  }, phone(320, 640));
});

describe("the diagram", () => {
  const downloadSvg = async (page) => readFileSync(await (await downloadBy(page, "Download as SVG")).path(), "utf8");

  test("can be downloaded, and shown as text", async (page) => {
    assert.match(await downloadSvg(page), /^<svg .*rqlite-2/s);
    await page.getByText("Show as text").click();
    await expectCount(page.locator("tbody tr"), 3);
  });

  test("has the background of the dark theme in its file", async (page) => {
    const background = await page.locator(".result-pane").evaluate((pane) => getComputedStyle(pane).backgroundColor);
    const svg = await downloadSvg(page);
    assert.ok(svg.includes(`><rect width="100%" height="100%" fill="${background}"`), svg.slice(0, 300));
  }, { colorScheme: "dark" });

  test("moves from pod to pod with the arrow keys", async (page) => {
    await importValues(page, "replicas: 7\n");
    await expectCount(page.locator(".pod"), 7);
    await page.locator(".drawing .pod").first().focus();
    const ordinals = [];
    for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "ArrowDown", "ArrowLeft", "ArrowLeft", "ArrowDown", "ArrowUp", "Home", "End"]) {
      await page.keyboard.press(key);
      ordinals.push(await page.evaluate(() => document.activeElement.textContent.match(/rqlite-\d/)[0].slice(-1)));
    }
    assert.equal(ordinals.join(""), "1225436306");
  });

  for (const width of [375, 1280]) {
    test(`fits a window of ${width} pixels, and its texts keep their size`, async (page) => {
      for (const [values, pods] of [["replicas: 1\n", 1], ["replicas: 5\nantiAffinity: { zone: hard }\n", 5], ["replicas: 300\n", 1]]) {
        // A narrow window shows one half of the page.
        const openHalf = async (half) => {
          const button = page.getByRole("button", { name: half, exact: true });
          if (await button.isVisible()) await button.click();
        };
        await openHalf("Settings");
        await importValues(page, values);
        await openHalf("Result");
        await show(page, "Diagram");
        await expectCount(page.locator(".pod"), pods);
        await eventually(async () => {
          const scale = await page.locator(".drawing svg").evaluate((svg) => svg.getBoundingClientRect().width / svg.viewBox.baseVal.width);
          assert.equal(scale, 1, values);
          await expectFits(page, "Diagram");
        });
      }
    }, { viewport: { width, height: 800 } });
  }

  test("shows how clients connect and where backups go", async (page) => {
    const secured = readFileSync(`${EXAMPLES}/users-and-tls.yaml`, "utf8");
    await importValues(page, `${secured}\nbackup:\n  scheduled: { schedule: "30 3 * * *" }\n`);
    await page.locator(".need", { hasText: "TLS" }).waitFor();
    await page.locator(".need", { hasText: "Password" }).waitFor();
    await page.locator(".backup", { hasText: "Daily backup, 3:30" }).waitFor();
    await page.getByText("Show as text").click();
    await page.getByText("Clients use HTTPS, with a user and password").waitFor();
    await page.locator("figcaption").getByText("Daily backup, 3:30 cluster time, to rqlite-backup").waitFor();
  });

  test("shows 300 pods", async (page) => {
    await replicas(page).fill("300");
    await checked(page);
    await page.locator(".many-pods").first().waitFor();
    const tiles = await page.locator(".many-pods").evaluateAll((all) => all.flatMap((path) => path.getAttribute("d").match(/M/g) ?? []).length);
    assert.equal(tiles, 300);
    const expectCurrent = (name) => page.locator(".current-pod", { hasText: name }).waitFor();
    await page.locator(".drawing tspan").getByText("150", { exact: true }).hover({ force: true }); // the tile of the pod is above it
    await expectCurrent("rqlite-150,");
    await page.locator('.pod[tabindex="0"]').focus();
    await page.keyboard.press("ArrowRight");
    await expectCurrent("rqlite-153,"); // the next pod of the same zone
    await page.keyboard.press("End");
    await expectCurrent("rqlite-299,");
    assert.match(await page.evaluate(() => document.activeElement.ariaLabel), /rqlite-299,/);
    await expectNoBarriers(page);
    await screenshot(page, "replicas-300");
  });
});
