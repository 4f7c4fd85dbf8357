// The texts about links.

export const share = {
  title: "Share",
  about: "The link contains your settings after the #, so browsers don’t send them to any server.",
  inAddress: "It is also in the address bar.",
  texts: {
    title: "Which of your texts may the link have?",
    about: "These texts could contain a password, and everybody who gets the link can read them. Values that look like passwords are always left out.",
    all: "Tick all",
  },
  omitted: "The link leaves out these values, which the recipient must enter:",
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
  link: {
    title: "This link has no passwords",
    titleWithTexts: "This link leaves out some values",
    about: "Links never contain passwords.",
    aboutTexts: "Its sender has changed these values, but hasn’t put them into the link. Ask for them, or go on with the defaults.",
  },
  draft: {
    title: "Your passwords aren’t in this tab",
    titleWithTexts: "Some values aren’t in this tab",
    about: "The page keeps passwords only in the tab in which you entered them. Go back to that tab, or enter them again.",
    aboutTexts: "The page doesn’t store values that look like passwords. Enter them again, or go on with the defaults.",
  },
  group: (index: number): string => `Value ${index + 1}`,
  without: "Go on without it",
  withoutRest: "Go on without the empty ones",
  showField: "Set it in the form",
  showText: "Write it in values.yaml",
  aboutNew: "For a cluster that runs already, enter its own passwords. For a new cluster, you can generate those of the database.",
  aboutRunning: "This cluster runs already, so enter its own passwords: new ones would lock its clients out.",
  use: "Use these",
  generate: "Generate",
  later: "Not now",
  needsText: "Enter a value first, or tick “Go on without it”.",
} as const;
