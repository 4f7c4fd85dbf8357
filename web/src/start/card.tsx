interface CardProps {
  /** The name of the question's radio buttons. */
  name: string;
  text: { title: string; about: string };
  isChosen: boolean;
  choose: () => void;
}

/** An answer to choose. */
export const Card = ({ name, text, isChosen, choose }: CardProps) => (
  <label class="answer">
    <input type="radio" name={name} checked={isChosen} onChange={choose} />
    <strong>{text.title}</strong> <span class="about">{text.about}</span>
  </label>
);
