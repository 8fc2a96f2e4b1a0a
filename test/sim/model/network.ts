/** Models network connectivity. Members are identified by the address of their pod. */
export class Network {
  /** Groups of addresses that can reach only each other. Addresses that are in no group form one more group. */
  #sides: readonly ReadonlySet<string>[] = [];
  readonly #silent = new Set<string>();

  connected(a: string, b: string): boolean {
    return a === b || this.#sideOf(a) === this.#sideOf(b);
  }

  /** The operator reaches the members on all sides of a split, except those that were silenced. */
  reachedByOperator(address: string): boolean {
    return !this.#silent.has(address) && !this.#silent.has("*");
  }

  split(sides: readonly (readonly string[])[]): void {
    this.#sides = sides.map((side) => new Set(side));
  }

  heal(): void {
    this.#sides = [];
  }

  get divided(): boolean {
    return this.#sides.length > 0;
  }

  /** Makes a member unreachable for the operator. The address `*` stands for all members. */
  silence(address: string): void {
    this.#silent.add(address);
  }

  hearAll(): void {
    this.#silent.clear();
  }

  #sideOf(address: string): number {
    return this.#sides.findIndex((side) => side.has(address));
  }
}
