import { withAnnotation, withSpecText } from './edit-stored.ts';
import { readStoredObject } from './read-stored-object.ts';
import { FORMER_POLICY, namesIn, type Policies, WAS_RELEASED } from './reclaim-policy.ts';

/** Does to the plain bytes of a volume what `policyPatch` does through an API server. */
export function withPolicies(value: Uint8Array, { policy, former, wasReleased }: Policies): Buffer {
  const stored = readStoredObject(value);
  const field = namesIn('object' in stored ? stored.object : {}).policy;
  const edited = withAnnotation(withSpecText(value, field, policy), FORMER_POLICY, former);
  return wasReleased === undefined ? edited : withAnnotation(edited, WAS_RELEASED, wasReleased ? 'true' : undefined);
}
