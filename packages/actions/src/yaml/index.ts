export { formatYaml } from './format-yaml.ts';
