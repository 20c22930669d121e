/** An LRU cache of query results. Entries never become stale, because a past state of the cluster cannot change. */
export class KeptAnswers<Answer> {
  readonly #max: number;
  readonly #answers = new Map<string, Promise<Answer>>();
  readonly #complete = new WeakSet<Promise<Answer>>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Returns whether the result of this query is cached and complete. */
  has(question: string): boolean {
    const answer = this.#answers.get(question);
    return answer !== undefined && this.#complete.has(answer);
  }

  /** Returns the cached result, or computes it with `find`. Concurrent callers share one call, and a failure is not cached. */
  async to(question: string, find: () => Promise<Answer>): Promise<Answer> {
    const answer = this.#answers.get(question) ?? find();
    this.#answers.delete(question);
    this.#answers.set(question, answer);
    const [oldest] = this.#answers.keys();
    if (this.#answers.size > this.#max) this.#answers.delete(oldest!);
    try {
      const found = await answer;
      this.#complete.add(answer);
      return found;
    } catch (error) {
      this.#answers.delete(question);
      throw error;
    }
  }
}
