/** Sets the variables that the SDK of a store reads, unless the user has set any of them. */
export function offerStoreVariables(variables: Readonly<Record<string, string>>): void {
  if (Object.keys(variables).some((name) => process.env[name] !== undefined)) return;
  Object.assign(process.env, variables);
}

/** Returns whether the user's variables hold or name the credentials of a store. */
export function hasStoreKeys(): boolean {
  return Object.keys(process.env).some((name) =>
    /^(?:AWS|ALIBABA|OSS|AZURE|GOOGLE)_.*(?:KEY|PROFILE|CREDENTIALS|TOKEN|STRING)/.test(name),
  );
}
