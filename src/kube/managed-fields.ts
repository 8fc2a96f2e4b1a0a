/** The list has no lists in it: it ends with the first bracket outside of a string. */
const managedFields = /"managedFields":\[[^"\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"\]]*)*\]/g;

interface Answer {
  readonly metadata?: { managedFields?: unknown };
  /** Of a watch's event. */
  readonly object?: Answer;
  readonly items?: readonly Answer[];
}

/**
 * Parses an object, a list or a watch's event, and passes over `metadata.managedFields` where it can. They are half of the text and most of the
 * work: each of their keys is a name, and many a shape, that V8 keeps until it collects everything.
 * @throws SyntaxError
 */
export function parseWithoutManagedFields(text: string): unknown {
  let cut = 0;
  try {
    const shorter = text.replace(managedFields, () => {
      cut += 1;
      return '"managedFields":0';
    });
    const answer = JSON.parse(shorter) as Answer;
    const marked = metadataIn(answer).filter((metadata) => metadata?.managedFields === 0);
    for (const metadata of marked) if (metadata) metadata.managedFields = undefined;
    if (marked.length === cut) return answer;
  } catch {
    // The text itself says what is wrong with it, if anything.
  }
  // A user's own field has the name.
  return JSON.parse(text);
}

function metadataIn({ metadata, object, items }: Answer): Answer["metadata"][] {
  return items ? items.map((item) => item.metadata) : [object ? object.metadata : metadata];
}
