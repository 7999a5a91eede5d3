// Finds the pages of the manual that a message cites. A citation is a path with an optional anchor, or
// a heading in double quotes, the word `in` and a path.

export interface Citation {
  readonly text: string;
  readonly path: string;
  /** An anchor, or the text of a heading. */
  readonly section: string | undefined;
  /** The heading, or else the name of the page. */
  readonly label: string;
}

/** The end of a URL or of a longer path is no citation. */
const CITATION =
  /(?:"([^"\n]+)" in )?(?<![\w/.-])(docs\/(?:[\w-]+\/)*([\w-]+\.md))\b(?:#([\w-]+))?/g;

/** The whole message, as citations and the text between them. */
export function splitCitations(message: string): (string | Citation)[] {
  const parts: (string | Citation)[] = [];
  let end = 0;
  for (const match of message.matchAll(CITATION)) {
    const [text, heading, path, name, anchor] = match;
    const citation = { text, path, section: anchor ?? heading, label: heading ?? name };
    parts.push(message.slice(end, match.index), citation);
    end = match.index + text.length;
  }
  parts.push(message.slice(end));
  return parts.filter((part) => part !== '');
}

export function citationsIn(message: string): Citation[] {
  return splitCitations(message).filter((part) => typeof part !== 'string');
}
