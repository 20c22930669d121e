import { withAnnotation, withSpecText } from './edit-stored.ts';
import { readStoredObject } from './read-stored-object.ts';
import { FORMER_POLICY, namesIn, type Policies, WAS_RELEASED } from './reclaim-policy.ts';

/**
 * Sets the reclaim policy and its annotations directly in a volume's unencrypted etcd value. The result equals that of sending
 * `policyPatch` to an API server.
 */
export function withPolicies(value: Uint8Array, { policy, former, wasReleased }: Policies): Buffer {
  const stored = readStoredObject(value);
  const field = namesIn('object' in stored ? stored.object : {}).policy;
  const edited = withAnnotation(withSpecText(value, field, policy), FORMER_POLICY, former);
  return wasReleased === undefined ? edited : withAnnotation(edited, WAS_RELEASED, wasReleased ? 'true' : undefined);
}
