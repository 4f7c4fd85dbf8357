interface CardProps {
  /** The name of the question's radio buttons. */
  name: string;
  text: { title: string; about: string };
  isChosen: boolean;
  choose: () => void;
  /** Runs when the user clicks it while it is chosen. */
  confirm?: () => void;
}

/** An answer to choose. Only the chosen one shows its description, below all answers. */
export const Card = ({ name, text, isChosen, choose, confirm }: CardProps) => (
  <label class="answer" title={text.about}>
    <input type="radio" name={name} checked={isChosen} onChange={choose} onClick={isChosen ? confirm : undefined} />
    {text.title}
  </label>
);
