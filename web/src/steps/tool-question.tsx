// The question which tool deploys the release.
import { chosenTool, tool, TOOLS } from "../state/tool.ts";
import { TEXT } from "../text.ts";

export const ToolQuestion = () => (
  <fieldset class="tool-question">
    <legend>{TEXT.install.whichTool}</legend>
    <div class="segments">
      {TOOLS.map((id) => (
        <label key={id}>
          <input
            type="radio"
            name="tool"
            checked={tool.value === id}
            onChange={() => {
              chosenTool.value = id;
            }}
          />
          <span>{TEXT.install.tools[id]}</span>
        </label>
      ))}
    </div>
  </fieldset>
);
