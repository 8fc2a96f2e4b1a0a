/**
 * Matches a `managedFields` array. It contains no nested arrays, so it ends at the first closing bracket outside a
 * string.
 */
const managedFields = /"managedFields":\[[^"\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"\]]*)*\]/g;

interface ResponseBody {
  readonly metadata?: { managedFields?: unknown };
  /** Present in a watch event. */
  readonly object?: ResponseBody;
  readonly items?: readonly ResponseBody[];
}

/**
 * Parses an object, a list or a watch event, and skips `metadata.managedFields` where possible. Managed fields are half
 * of the text and most of the parsing work. V8 also retains each of their keys, and many object shapes, until a full
 * garbage collection.
 * @throws SyntaxError
 */
export function parseWithoutManagedFields(text: string): unknown {
  let removedCount = 0;
  try {
    const stripped = text.replace(managedFields, () => {
      removedCount += 1;
      return '"managedFields":0';
    });
    const body = JSON.parse(stripped) as ResponseBody;
    const marked = collectMetadata(body).filter((metadata) => metadata?.managedFields === 0);
    for (const metadata of marked) if (metadata) metadata.managedFields = undefined;
    if (marked.length === removedCount) return body;
  } catch {
    // Parsing the original text below reports the real error, if there is one.
  }
  // Either the text is invalid, or the pattern also removed a user's own field named `managedFields`. Parse the
  // original text instead.
  return JSON.parse(text);
}

function collectMetadata({ metadata, object, items }: ResponseBody): ResponseBody["metadata"][] {
  return items ? items.map((item) => item.metadata) : [object ? object.metadata : metadata];
}
