import { listIn, objectIn, textIn } from '../objects/object-facts.ts';
import type { JsonValue } from '../objects/stored-object.ts';

/** Reads the fields of an object by paths such as `spec.replicas`. As in Go, a missing field has the zero value of its type. */
export class Fields {
  readonly #value: JsonValue | undefined;

  constructor(value: JsonValue | undefined) {
    this.#value = value;
  }

  /** Returns the value at a path, or undefined if it is missing or null. */
  value(path = ''): JsonValue | undefined {
    let value = this.#value;
    if (path !== '') for (const name of path.split('.')) value = objectIn(value)[name];
    return value ?? undefined;
  }

  /** Returns the fields below a path. */
  at(path: string): Fields {
    return new Fields(this.value(path));
  }

  has(path = ''): boolean {
    return this.value(path) !== undefined;
  }

  /** Numbers and booleans are converted to text, because a field such as `maxUnavailable` can be a number or a string. */
  text(path = ''): string {
    const value = this.value(path);
    return value === undefined || typeof value === 'object' ? '' : String(value);
  }

  number(path: string): number {
    const value = this.value(path);
    return typeof value === 'number' || typeof value === 'bigint' ? Number(value) : 0;
  }

  isTrue(path: string): boolean {
    return this.value(path) === true;
  }

  list(path: string): Fields[] {
    return listIn(this.value(path)).map((item) => new Fields(item));
  }

  /** Returns the items of a list as text. If `field` is given, it returns that field of each item instead. */
  texts(path: string, field = ''): string[] {
    return this.list(path).map((item) => item.text(field));
  }

  /** Returns the entries of a string map, sorted by name. */
  entries(path: string): [name: string, value: string][] {
    const map = objectIn(this.value(path));
    return Object.keys(map)
      .sort()
      .map((name) => [name, textIn(map[name])]);
  }

  /** Returns one entry of the map at `path`. Use it for names that contain dots, which a path cannot express. */
  entry(path: string, name: string): string | undefined {
    const value = objectIn(this.value(path))[name];
    return typeof value === 'string' ? value : undefined;
  }

  /** Returns the status condition of this type. If there is none, the result's `has()` is false. */
  condition(type: string): Fields {
    return this.list('status.conditions').find((one) => one.text('type') === type) ?? new Fields(undefined);
  }

  /** Returns whether the object has a status condition of this type whose status is `True`. */
  meets(type: string): boolean {
    return this.condition(type).text('status') === 'True';
  }

  get isDeleting(): boolean {
    return this.has('metadata.deletionTimestamp');
  }
}
