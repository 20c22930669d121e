export { missingBrowser, openBrowser } from './console/open-browser.ts';
export {
  ACCOUNT,
  manifest,
  OperatorWorld,
  OWN_NAMESPACE,
  pathOf as resourcePath,
  secret,
} from './operator/operator-world.ts';
