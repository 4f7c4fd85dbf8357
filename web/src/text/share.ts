// The texts about links.

export const share = {
  title: "Share",
  about: "The link contains your settings after the #, so browsers don’t send them to any server.",
  inAddress: "It is also in the address bar.",
  texts: {
    title: "Which of your texts may the link have?",
    about: "Everybody who gets the link can read them. The recipient is asked for the others.",
    inList: "A list also brings the texts that you haven’t changed.",
    all: "Tick all",
    masked: "masked, so never in a link",
    omitted: "The recipient must enter:",
  },
  omitted: "Secrets aren’t included:",
  scenario: "The link includes your scenario.",
  running: "The link says that this release runs already, so it offers no commands for a first install.",
  source: {
    file: "The link has the step that brings in your database, but neither the file nor its path. Send the file separately.",
    store: "The link has the step that brings in your backup, but not the name of the old release. Send that name with it.",
  },
  undecided: "This link offers the steps for a new cluster. If yours runs already, say so at the top of the page before you share it.",
  cliSource: "The CLI reads only the settings, so the cluster starts empty. After the install, this brings in the database:",
  copy: "Copy the link",
  cli: "The rqchart CLI reads the same link:",
  link: "Link",
  tooLong: "Your values are too long for a link. Download values.yaml instead.",
  opened: "Opened from the link. Undo restores your previous values.",
  returned: "Your own values are back. Undo restores the link’s values.",
  unreadable: "The link can’t be opened:",
} as const;

export const missingValues = {
  title: "This link has no passwords",
  titleWithTexts: "This link leaves out some values",
  aboutTexts: "Its sender has changed these values, but hasn’t put them into the link. Ask for them, or go on with the chart’s defaults.",
  group: (index: number): string => `Value ${index + 1}`,
  without: "Go on without it",
  withoutRest: "Go on without the empty ones",
  showField: "Set it in the form",
  about: "Links never contain passwords. For a cluster that runs already, enter its own ones. For a new cluster you can generate them.",
  aboutRunning: "Links never contain passwords. This cluster runs already, so enter its own ones: new ones would lock its clients out.",
  use: "Use these",
  generate: "Generate",
  later: "Not now",
  needsText: "Enter a value first, or tick “Go on without it”.",
} as const;
