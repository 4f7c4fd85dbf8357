// The notes that take the place of a view that has nothing true to show.
export const notes = {
  unreadable: "values.yaml has a syntax error, so your settings can’t be shown here. They are still in the text.",
  showError: "Show the error",
  nothingToCompare: "There is nothing to compare with: the selected values can’t be installed as they are. For example, they lack a value that the chart requires.",
} as const;
