/** Sets the variables that the SDK of a store reads, unless the user has set any of them. */
export function offerStoreVariables(variables: Readonly<Record<string, string>>): void {
  if (Object.keys(variables).some((name) => process.env[name] !== undefined)) return;
  Object.assign(process.env, variables);
}
