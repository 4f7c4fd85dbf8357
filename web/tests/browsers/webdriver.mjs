// A small client of WebDriver, for the browsers that Playwright can drive only in builds of its own.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { eventually } from "../page.mjs";

const ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

/** Starts a driver on loopback and opens a session. `command` gets a port, and returns the program with its arguments. */
export async function startSession({ command, capabilities, env }) {
  const port = await freePort();
  const [program, ...args] = command(port);
  // Its own process group, so that the browser and the display end with it.
  const driver = spawn(program, args, { env: { ...process.env, ...env }, stdio: "ignore", detached: true });
  const stop = () => process.kill(-driver.pid);
  async function send(method, path, body) {
    const request = { method, headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, request);
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  }
  try {
    await eventually(() => send("GET", "/status"));
    const session = await send("POST", "/session", { capabilities: { alwaysMatch: capabilities } });
    const inSession = (method, path, body) => send(method, `/session/${session.sessionId}${path}`, body);
    const find = async (xpath) => (await inSession("POST", "/element", { using: "xpath", value: xpath }))[ELEMENT];
    const click = (xpath) => eventually(async () => inSession("POST", `/element/${await find(xpath)}/click`, {}));
    return {
      version: session.capabilities.browserVersion,
      goto: (url) => inSession("POST", "/url", { url }),
      waitFor: (xpath) => eventually(() => find(xpath)),
      click,
      /** Presses keys where the focus is. */
      type(text) {
        const actions = [...text].flatMap((value) => [{ type: "keyDown", value }, { type: "keyUp", value }]);
        return inSession("POST", "/actions", { actions: [{ type: "key", id: "keyboard", actions }] });
      },
      evaluate: (work) => inSession("POST", "/execute/sync", { script: `return (${work})()`, args: [] }),
      screenshot: async () => Buffer.from(await inSession("GET", "/screenshot"), "base64"),
      close: () => inSession("DELETE", "").finally(stop),
    };
  } catch (error) {
    stop();
    throw error;
  }
}
