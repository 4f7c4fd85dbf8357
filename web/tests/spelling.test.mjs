// Values arrive as they were typed, or get the CLI's finding. No browser is needed.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { openDraft, page, skip } from "./state.mjs";

async function begin(text) {
  openDraft({ ...page.NEW_CLUSTER, text });
  await page.whenChecked();
}
const codes = () => page.errors.value.map(({ code }) => code);

describe("a value keeps its spelling", { skip }, () => {
  for (const [line, expected] of [
    ["UMASK: 0022", "ambiguous-scalar"],
    ["ZIP: 01067", "ambiguous-scalar"],
    ["DEBUG: yes", "ambiguous-scalar"],
    ["LIMIT: 1e3", "ambiguous-scalar"],
    ["ID: 123456789012345678901", "invalid-value"],
    ["A: a\nA: b", "duplicate-key"],
    ["ID: 12345678901234567891 # ours"],
    ["VERSION: 1.10"],
  ]) {
    it(`when ${JSON.stringify(line)} is pasted`, async () => {
      for (const pasted of [line, `---\r\npodLabels:\r\n${line.replace(/^/gm, "    ")}\r\n`]) {
        await begin("");
        page.edit({ path: "/podLabels", ...(await page.parseCollection(pasted, "podLabels")) });
        await page.whenChecked();
        assert.equal(page.draft.value.text, `podLabels:\n${line.replace(/^/gm, "  ")}\n`);
        if (expected !== undefined) assert.ok(codes().includes(expected), codes().join());
      }
    });
  }

  it("when a correction moves it", async () => {
    await begin("size: 1.10 # ours\n");
    page.editTogether(page.correcting(page.values.value, "/size", { move: "/storage/size" }));
    await page.whenChecked();
    assert.equal(page.draft.value.text, "storage:\n  size: 1.10 # ours\n");
  });

  it("when an answer brings it back", async () => {
    await begin("readers:\n  replicas: 2\n  podLabels: { zip: 01067, id: 123456789012345678901 }\n");
    const readers = page.SWITCHES.find(({ title }) => title === "Readers");
    for (const isOn of [false, true]) {
      page.turn(readers, isOn);
      await page.whenChecked();
    }
    assert.deepEqual(page.values.value.readers.podLabels, { zip: "01067", id: "123456789012345678901" });
  });
});
