export { NoPlainValue, plainValue } from './plain-value.ts';
export { readYaml, type YamlFault } from './read-yaml.ts';
export { readSettingsText } from './settings-text.ts';
