// "Ready" needs an answer to each warning that says that Kubernetes refuses an object, or that a pod doesn't start.
import assert from "node:assert/strict";
import { it } from "node:test";
import { load } from "../../tests/wasm/cases.mjs";
import { DEVICES, expectCount, expectNoBarriers, expectText, findings, importValues, screenshot, show, showHalf, skip, test, useBrowser } from "./page.mjs";

useBrowser();

const readiness = (page) => findings(page).locator(".readiness");
const zone = (name) => `backup: { scheduled: { schedule: "@daily", timeZone: ${name} } }`;
const sidecar = (fields) => `extraContainers: [{ name: a, image: a, ${fields} }]`;

it("each rule says how sure it is", { skip }, async () => {
  const engine = await load();
  const expected = {
    certain: [sidecar("securityContext: { runAsUser: 0 }"), sidecar("args: 1"), "extraContainers: [{ name: a, image: 'a:' }]"],
    probable: [
      zone("Europe/Munich"), zone("CEST"), "image: { tag: v10.2.7 }", "image: { tag: 7.21.4 }", "resources: { requests: { cpu: 500 } }", sidecar("newField: 1"),
      "podSecurityContext: { runAsUser: null }", "{ hostUsers: false, podSecurityContext: { runAsUser: 70000 } }",
      "hostAliases: [{ ip: 10.0.0.1, hostnames: [a] }, { ip: 10.0.0.1, hostnames: [b] }]",
      "{ auth: { generate: true }, services: { client: { type: NodePort, nodePort: 80 } } }",
      "networkPolicy: { ingress: [{ from: [{ ipBlock: { cidr: 10.0.0.1/8 } }] }] }",
    ],
    "": ["replicas: 2", "resources: { limits: { cpu: 500 } }", "antiAffinity: { host: hard }", zone("Europe/Berlin")],
  };
  for (const [blocker, texts] of Object.entries(expected)) {
    for (const text of texts) {
      const found = JSON.parse(engine.trial(JSON.stringify({ release: { name: "a", namespace: "a" }, text, lint: true }))).findings;
      assert.deepEqual(found.filter(({ severity }) => severity === "error"), [], text);
      assert.equal(found.map((finding) => finding.blocker ?? "").join(""), blocker, text);
    }
  }
});

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, a warning that can be wrong is confirmed once for its value`, async (page) => {
    await importValues(page, "image: { tag: v10.2.7 }\n");
    await showHalf(page, "Result");
    await expectText(page.locator(".to-do"), /Not ready to apply.*image.tag: .* can't pull this one. Are you sure\?/);
    await screenshot(page, `blocker-result-${name}`);
    await page.locator(".to-do").getByRole("button", { name: /^image.tag/ }).click();
    const field = page.locator('[data-path="/image/tag"]');
    await expectText(field, /probably won’t work[^]*can't pull this one/);
    await expectNoBarriers(page);
    await screenshot(page, `blocker-field-${name}`);
    await field.getByRole("button", { name: "Yes, keep it" }).click();
    await expectText(readiness(page), /^Ready to apply$/);
    await field.locator("input").fill("v10.2.6");
    await expectText(readiness(page), /^Not ready to apply$/);
    await field.locator("input").fill("10.2.6");
    await expectText(readiness(page), /^Ready to apply$/);
  }, device);

  test(`on a ${name}, the page says that it can't check SQL, and where a mistake shows`, async (page) => {
    await importValues(page, "initSql: { text: CREATE TABEL a (b) }\n");
    await showHalf(page, "Settings");
    await show(page, "Quick start");
    await page.locator('[data-path="/initSql/text"]').getByText("The page can’t check SQL").scrollIntoViewIfNeeded();
    await screenshot(page, `sql-field-${name}`);
    await showHalf(page, "Result");
    await show(page, "Install");
    await page.getByText("kubectl logs --namespace default rqlite-0 --container rqlite").scrollIntoViewIfNeeded();
    await expectNoBarriers(page);
    await screenshot(page, `sql-step-${name}`);
  }, device);
}

test("a certain failure can't be confirmed, and a node port gets one question", async (page) => {
  await importValues(page, sidecar("securityContext: { runAsUser: 0 }"));
  await expectText(page.locator(".to-do"), /Correct: extraContainers/);
  await expectCount(page.getByRole("button", { name: "Yes, keep it" }), 0);
  await importValues(page, "auth: { generate: true }\nservices: { client: { type: NodePort, nodePort: 80 } }\n");
  await page.locator(".to-do").getByRole("button", { name: "Yes, keep it" }).click();
  await expectText(readiness(page), /^Ready to apply/);
});

test("no command waits for the pods after kubectl has refused an object", async (page) => {
  await show(page, "Install");
  await page.getByRole("radio", { name: "kubectl" }).check();
  await expectText(page.locator(".checklist"), /kubectl apply -f rqlite.yaml &&\s+kubectl rollout status/);
});
