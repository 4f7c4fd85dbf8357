// The step of Install that makes the Secret with users.
import assert from "node:assert/strict";
import { contentOf } from "./clusters.mjs";
import { DEVICES, downloadBy, eventually, expectCount, expectNoBarriers, importValues, screenshot, show, showHalf, test, useBrowser } from "./page.mjs";

useBrowser();

const DOWNLOAD = "Download people.yaml";

async function openStep(page) {
  await importValues(page, "auth: { existingSecret: people }\n");
  await showHalf(page, "Result");
  await show(page, "Install");
}

test("each namespace gets its own passwords, and keeps them", async (page) => {
  async function passwordsIn(namespace) {
    await page.getByLabel("Namespace", { exact: true }).fill(namespace);
    await page.getByText(`kubectl create namespace ${namespace}`).first().waitFor();
    return [...new Set((await contentOf(await downloadBy(page, DOWNLOAD))).toString().match(/[\da-f]{40}/g))];
  }
  await openStep(page);
  const [staging, prod] = [await passwordsIn("staging"), await passwordsIn("prod")];
  assert.equal(new Set([...staging, ...prod]).size, 10);
  assert.deepEqual(await passwordsIn("staging"), staging);
});

for (const [place, device] of Object.entries(DEVICES)) {
  test(`on a ${place}, a field says why its name or password is refused`, async (page) => {
    await openStep(page);
    const download = page.getByRole("button", { name: DOWNLOAD });
    for (const [label, text, reason] of [
      ["Application’s user", "*", "stands for everybody"],
      ["Application’s user", "rqchart-probe", "is always there"],
      ["Application’s user", "admin", "another name than admin"],
      ["Application’s user", "my app", "no spaces"],
      ["Administrator’s password", "a:very-long-password", "without a colon"],
    ]) {
      const field = page.getByLabel(label, { exact: true });
      await field.fill(text);
      const id = await page.getByRole("alert").filter({ hasText: reason }).getAttribute("id");
      assert.equal(await field.getAttribute("aria-describedby"), id);
      assert.ok(await download.isDisabled());
    }
    await expectNoBarriers(page);
    await screenshot(page, `users-mistakes-${place}`);
    await page.getByLabel("Application’s user").fill("shop");
    await page.getByLabel("Administrator’s password", { exact: true }).fill("a-very-long-password");
    await expectCount(page.locator(".checklist .problem"), 0);
    await eventually(async () => assert.ok(await download.isEnabled()));
  }, device);
}
