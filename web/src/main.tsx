import { render } from "preact";
import { startEngine } from "./engine/client.ts";
import { followOwnValues } from "./form/own/checks.ts";
import { needsOrigins } from "./form/visible.ts";
import { keepOffline } from "./offline/register.ts";
import { acceptDroppedFiles } from "./share/drop.ts";
import { followAddress } from "./share/link.ts";
import { acceptPastedText } from "./share/paste.ts";
import { bindUndoKeys } from "./shell/keys.ts";
import { Page } from "./shell/page.tsx";
import { loadAbout } from "./state/about.ts";
import { loadCharts } from "./state/charts.ts";
import { followLint } from "./state/lint.ts";
import { followOrigins } from "./state/origins.ts";
import { followPlan } from "./state/plan.ts";
import { followRequirements } from "./state/readiness.ts";
import { followDraft } from "./state/results.ts";

startEngine();
void loadAbout();
loadCharts();
followDraft();
followLint();
followOwnValues();
followOrigins(needsOrigins);
followRequirements();
followPlan();
followAddress();
acceptDroppedFiles();
acceptPastedText();
bindUndoKeys();
keepOffline();
const root = document.getElementById("page");
if (root !== null) {
  root.replaceChildren();
  render(<Page />, root);
}
