// The texts about values that the page can't be sure of.
export const CHECKS = {
  areYouSure: (place: string, message: string): string => `${place && `${place}: `}${message}. Are you sure?`,
  probablyFails: "This probably won’t work. Are you sure?",
  sql: {
    unchecked: "The page can’t check SQL. With a mistake in it, no pod becomes ready.",
    title: "Check that the first SQL has run",
    about: "The page can’t check SQL. If no pod becomes ready, this shows the mistake. Correct the SQL, and apply the change.",
  },
} as const;
