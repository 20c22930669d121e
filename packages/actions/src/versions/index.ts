export { explainByVersions, mayBeExplainedByVersions } from './explain-by-versions.ts';
export { protectionDocument, protectionSchema, protectResultSchema } from './protect-result.ts';
export { applyProtect, planProtect, previewProtect, type Protected, type ProtectPlan } from './protect.ts';
