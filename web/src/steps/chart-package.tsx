// The chart's package: where it is, or its download.
import { useState } from "preact/hooks";
import { FindingsAt } from "../form/field.tsx";
import { archiveOf, chart } from "../state/chart.ts";
import { CHART_KEY } from "../state/chart-id.ts";
import { edit } from "../state/edits.ts";
import { namedChart, namedChartState, sitePackage } from "../state/package.ts";
import { TEXT } from "../text.ts";
import { Prose } from "../ui/prose.tsx";
import { TextInput } from "../ui/text-input.tsx";
import { downloadAs, stateOf } from "./downloads.ts";
import { FileButton } from "./step.tsx";

const { package: TEXTS } = TEXT.chart;

export function ChartPackage() {
  const [loaded, address] = [chart.value, namedChart.value];
  if (loaded === null) return null;
  const about = address === null ? TEXT.chart.aboutFile : TEXTS.aboutPath;
  return (
    <>
      {address?.startsWith("oci://") !== true && <FileButton name={archiveOf(loaded.id)} state={stateOf("tgz")} obstacle={null} download={() => downloadAs("tgz")} about={about} />}
      <Address address={address ?? ""} />
      {namedChartState.value === "unknown" && <p class="about">{TEXTS.unknown(loaded)}</p>}
    </>
  );
}

/** An unfinished address is an error, so the values get it when the user is done with the field. */
function Address({ address }: { address: string }) {
  const [typed, setTyped] = useState<string | null>(null);
  const finish = (): void => {
    const value = typed?.trim() ?? address;
    if (value !== address) edit({ path: CHART_KEY, value: value === "" || value === sitePackage.peek() ? undefined : value });
    setTyped(null);
  };
  return (
    <div class="package">
      <label class="stack">
        {TEXTS.where}
        <TextInput id="package" value={typed ?? address} placeholder={TEXTS.example} setText={setTyped} finish={finish} />
      </label>
      <FindingsAt path={CHART_KEY} withChildren={false} id="package.found" />
      <p class="about">
        <Prose text={address === "" ? TEXTS.aboutEmpty : TEXTS.aboutNamed} />
      </p>
    </div>
  );
}
