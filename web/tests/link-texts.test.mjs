// What a link leaves out, and how its recipient enters that.
import assert from "node:assert/strict";
import {
  DEVICES, eventually, expectCount, expectNoBarriers, expectText, expectValues, importValues, linked, open, press, screenshot, test, useBrowser,
} from "./page.mjs";

useBrowser();

const VALUES = `replicas: 5
auth: { probePassword: pear, memberPassword: pear, users: [{ username: app, password: pear, permissions: [all] }] }
extraEnv: [{ name: ZONE, value: north }, { name: HTTPS_PROXY, value: "http://ada:pear@proxy.test" }]
initSql: { text: CREATE TABLE plums (id) }
podAnnotations: { team: storage }
affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } }
`;

const linkIn = (page) => eventually(async () => /http.*/.exec(await page.getByRole("textbox", { name: "Link" }).inputValue())[0]);
const missing = (page, path) => page.locator(".missing").filter({ has: page.getByText(path, { exact: true }) });

async function receive(link, device, check) {
  const other = await open({ ...device, hash: new URL(link).hash });
  try {
    await check(other.page);
  } finally {
    await other.close();
  }
}

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, a link has only the ticked texts, and Generate fills only the database's passwords`, async (page) => {
    await importValues(page, VALUES);
    await press(page, "Share");
    await expectCount(page.locator(".texts input"), 4);
    await expectCount(page.locator(".texts :checked"), 0);
    await page.getByRole("checkbox", { name: "extraEnv" }).check();
    await expectText(page.locator("dialog .banner"), /users\[0\].password, extraEnv\[1\].value, initSql.text, podAnnotations.team, affinity.nodeAffinity$/);
    assert.doesNotMatch(await page.getByRole("dialog").textContent(), /pear/);
    await expectNoBarriers(page);
    await screenshot(page, `share-${name}`);

    await receive(await linkIn(page), device, async (other) => {
      await press(other, "Generate");
      assert.match(await other.getByLabel("auth.users[0].password").inputValue(), /^\w{40}$/);
      assert.equal(await other.getByLabel("HTTPS_PROXY").inputValue(), "");
      await expectNoBarriers(other);
      await screenshot(other, `missing-${name}`);
      await press(other, "Use these");
      await expectValues(other, /^(?![^]*(pear|plums|storage))[^]*value: north/);
    });
  }, device);
}

test("the address has no free text, and its recipient enters lists and mappings in the form or the editor", async (page) => {
  await importValues(page, "replicas: 5\nextraArgs: [-fk]\nenv: { STRIPE_KEY: pear }\nconfig: { ldap: { bindPw: pear } }\n");
  await linked(page);
  await receive(page.url(), {}, async (other) => {
    await expectCount(other.locator(".missing"), 3);
    await missing(other, "extraArgs").getByRole("button", { name: "Set it in the form" }).click();
    await other.locator('[data-path="/extraArgs"]:focus-within').waitFor();
    await press(other, "Enter what the link leaves out: env");
    await missing(other, "env").getByRole("button", { name: "Write it in values.yaml" }).click();
    await other.locator(".cm-content:focus").waitFor();
    await expectValues(other, "replicas: 5\n");
  });
});

test("the dialog of a conversion follows the values that are pasted while it is open", async (page) => {
  const paste = (text) =>
    page.evaluate((pasted) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text", pasted);
      document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    }, text);
  const dialog = page.getByRole("dialog");
  await paste("replicaCount: many\n");
  await expectText(dialog, /can’t be converted.*replicaCount/);
  await paste("replicaCount: 3\npersistence: true\n");
  await expectText(dialog, /can’t be converted.*persistence/);
  await paste("replicaCount: 3\nfullnameOverride: old\npersistence: { sise: 1Gi }\nconfig: { users: [{ username: ada, password: 'sch:ön' }] }\n");
  await expectText(dialog, /fullnameOverride = old.*persistence.sise: the official chart ignores this key/);
  await expectNoBarriers(page);
  await screenshot(page, "conversion");
  await press(page, "Continue");
  await expectCount(dialog, 0);
});
