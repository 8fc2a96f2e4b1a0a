/** A file of the repository that is made, not written: `npm run generate` writes it, `--check` compares it. */
export interface Output {
  /** Path from the top of the repository. */
  readonly file: string;
  readonly content: () => string | Promise<string>;
  /**
   * Set when `content` needs a program other than Node: the files and folders that it is made from. Such a file is
   * checked against a recorded digest, and generated again only when that differs.
   */
  readonly inputs?: readonly string[];
}
