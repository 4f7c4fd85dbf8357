// Compares the page's simulations and plans with those of the program: all built-in scenarios on several clusters, and the plan from each
// example to the next. Usage: node ahead.mjs RQCHART. The engine must have been built: `cargo xtask web`.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { load } from "./cases.mjs";

const root = new URL("../../", import.meta.url);
const at = (path) => new URL(path, root);
const rqchart = process.argv[2];
const engine = await load();
const call = (name, request) => {
  const answer = JSON.parse(engine[name](JSON.stringify(request)));
  if (answer?.error !== undefined) throw new Error(`${name}: ${answer.error}`);
  return answer;
};

const folder = mkdtempSync(join(tmpdir(), "rqchart-"));
const file = (name, text) => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
const run = (...args) => JSON.parse(spawnSync(rqchart, [...args, "--output", "json"], { maxBuffer: 1 << 28 }).stdout);
const release = { name: "rqdb", namespace: "default" };
let [cases, differences] = [0, 0];
const compare = (name, wasm, program) => {
  cases += 1;
  if (JSON.stringify(wasm) === JSON.stringify(program)) return;
  differences += 1;
  console.log(`${name}\nengine:  ${JSON.stringify(wasm).slice(0, 300)}\nprogram: ${JSON.stringify(program).slice(0, 300)}`);
};

const clusters = {
  defaults: "",
  "two voters": "replicas: 2\n",
  parallel: "replicas: 5\nformation: parallel\nreaders: { replicas: 2 }\n",
  sixty: "replicas: 60\n",
};
for (const [name, text] of Object.entries(clusters)) {
  const simulator = call("simulator", { release, text });
  const played = call("scenarios", { simulator }).map((scenario) => {
    // The scenario passes through a link unchanged.
    const { link } = call("attach", { link: "v=1", text: scenario.text });
    return call("play", { simulator, text: call("attached", { link }), seed: 1 }).trace;
  });
  const simulate = (...flags) => run("simulate", release.name, "--values", file("values.yaml", text), ...flags).traces;
  const traces = [...simulate(), ...(name === "two voters" ? [] : simulate("--scenario", "node-gone"))];
  compare(`${name}: number of scenarios`, played.length, traces.length);
  traces.forEach((trace, index) => compare(`${name}: ${trace.scenario}`, played[index], trace));
}
const mistaken = call("play", {
  simulator: call("simulator", { release, text: "" }),
  text: "name: x\nsteps:\n  - { at: -5s, what: kil, which: [rqdb-9] }\n",
  seed: 1,
});
compare("errors have positions", mistaken.findings.map(({ code, line, column }) => [code, line, column]), [
  ["out-of-range", 3, 11],
  ["invalid-value", 3, 22],
]);

const examples = readdirSync(at("chart/examples")).map((name) => [name, readFileSync(at(`chart/examples/${name}`), "utf8")]);
const templateArguments = "rqdb --values new.yaml";
const command = `rqchart template ${templateArguments}`;
const yaml = (text) => call("manifests", { release, text }).stream;
// The page has the consequences in the order of the program's text, and not of its JSON.
const withTexts = ({ steps, consequences, ...plan }) => ({
  ...plan,
  consequences: consequences.map((consequence) => JSON.stringify(consequence)).toSorted(),
  steps: steps.map((step) => step.text),
});
examples.forEach(([name, text], index) => {
  const [next, other] = examples[(index + 1) % examples.length];
  const [from, to] = [yaml(text), yaml(other)];
  const { plan, markdown } = call("plan", { old: from, new: to, arguments: templateArguments });
  const program = run("plan", file("old.yaml", from), file("new.yaml", to));
  compare(`${name} to ${next}`, withTexts(plan), withTexts(program));
  const printed = spawnSync(rqchart, ["plan", join(folder, "old.yaml"), join(folder, "new.yaml")], { encoding: "utf8" }).stdout;
  const order = [...printed.matchAll(/^ +(?:safe|needs steps|dangerous) \[([a-z-]+)\]/gm)].map(([, id]) => id);
  compare(`${name} to ${next}: the order`, plan.consequences.map(({ id }) => id), order);
  const hasCommand = ({ steps }, text) => steps.some((step) => step.commands.some((line) => line.includes(text)));
  compare(`${name} to ${next}: the command`, hasCommand(plan, command), hasCommand(program, join(folder, "new.yaml")));
  compare(`${name} to ${next}: in words`, markdown.includes(plan.steps[0].text), true);
});
rmSync(folder, { recursive: true });
console.log(`${cases} cases, ${differences} differences`);
process.exit(differences === 0 ? 0 : 1);
